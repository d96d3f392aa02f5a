package io.statehouse.statemachine;

/** Thrown when a read asks for history below the namespace's retention floor. A caller error, not a store failure. */
public final class CompactedException extends RuntimeException {
    private final String namespace;
    private final CommitTs oldest;

    /**
     * @param oldest the oldest commit at which the namespace can still be read
     */
    public CompactedException(String namespace, CommitTs oldest) {
        super("namespace " + namespace + " retains history since commit " + oldest);
        this.namespace = namespace;
        this.oldest = oldest;
    }

    public String namespace() {
        return namespace;
    }

    public CommitTs oldest() {
        return oldest;
    }
}
