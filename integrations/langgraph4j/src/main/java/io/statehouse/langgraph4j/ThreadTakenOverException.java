package io.statehouse.langgraph4j;

/**
 * Thrown when another run has concurrently written to or released a graph thread, or when concurrent runs cannot be
 * told apart. The other run's checkpoints are unaffected. Invoke the graph again to continue from the latest
 * checkpoint.
 */
public final class ThreadTakenOverException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The ID of the affected graph thread. */
    private final String threadId;

    private ThreadTakenOverException(String threadId, String message) {
        super(message);
        this.threadId = threadId;
    }

    static ThreadTakenOverException by(String threadId, boolean isReleased) {
        return new ThreadTakenOverException(
                threadId,
                isReleased
                        ? "thread '" + threadId + "' was released while this run was under way;"
                                + " invoke the graph again to begin anew"
                        : "another run has taken over thread '" + threadId + "' since this one read it;"
                                + " invoke the graph again to go on from there");
    }

    static ThreadTakenOverException unclear(String threadId) {
        return new ThreadTakenOverException(
                threadId,
                "several runs of this process go on with thread '" + threadId
                        + "', and it is unclear which of them this"
                        + " is; invoke the graph again, and give the RunnableConfig of each run a String of its own as the"
                        + " thread id");
    }

    /** {@return the ID of the affected graph thread} */
    public String threadId() {
        return threadId;
    }
}
