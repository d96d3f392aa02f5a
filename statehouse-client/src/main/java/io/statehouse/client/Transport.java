package io.statehouse.client;

/** The mechanism that carries a client's calls to a node. */
public enum Transport {
    /**
     * Sockets served by the threads that gRPC shares across the process. The threads stop one second after the last
     * channel closes.
     */
    SHARED_THREADS,

    /** Sockets served by dedicated threads that stop with the client, so that the process can exit immediately. */
    OWN_THREADS,

    /**
     * Direct calls to a node embedded in this JVM, without sockets or serialization. Other nodes are unreachable.
     *
     * <p>Nothing is encrypted, only the token of {@link Access} is used, and {@link ClientOptions#answerBytesMax()} is
     * ignored; the node's own limits still apply. With a direct executor, callbacks run on the node's threads, where
     * blocking delays other requests.
     *
     * <p>Because no socket buffers its first message, a watch ends if its subscriber requests nothing for one minute. A
     * watch without a start position then resumes with the next commit.
     */
    IN_PROCESS
}
