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
                        ? "thread '" + threadId
                                + "' was released while this run was in progress; invoke the graph again to start over"
                        : "another run has taken over thread '" + threadId
                                + "' since this one read it; invoke the graph again to continue from its latest checkpoint");
    }

    static ThreadTakenOverException unclear(String threadId) {
        return new ThreadTakenOverException(
                threadId,
                "several runs in this process are using thread '" + threadId
                        + "' and cannot be told apart; invoke the graph again, and give each run's RunnableConfig"
                        + " its own String instance as the thread id");
    }

    /** {@return the ID of the affected graph thread} */
    public String threadId() {
        return threadId;
    }
}
