package io.statehouse.statemachine;

/** An agent in a namespace: the owner of keys and of a history. */
public record Agent(TimelineId timeline, String namespace, String id) {
    /** The namespace that is used when the name is empty. */
    public static final String DEFAULT_NAMESPACE = "default";

    public Agent(String namespace, String id) {
        this(TimelineId.MAIN, namespace, id);
    }

    public Key key(String name) {
        return new Key(this, name);
    }
}
