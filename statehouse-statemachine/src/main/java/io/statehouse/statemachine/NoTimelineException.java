package io.statehouse.statemachine;

/**
 * Thrown when a read refers to a timeline that the namespace never had or has deleted. A caller error, not a store
 * failure.
 */
public final class NoTimelineException extends RuntimeException {
    public NoTimelineException(TimelineId timeline, String namespace) {
        super("namespace " + namespace + " has no timeline " + timeline.id());
    }
}
