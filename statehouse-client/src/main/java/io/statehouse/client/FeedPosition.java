package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.ReplayEvent;

/** Tracks the position of an event stream and builds the request that resumes it. Not thread-safe. */
abstract class FeedPosition<Q, R> {
    /** The result of processing one message. */
    sealed interface Step {
        Step REPEATED = new Repeated();

        Step UNFINISHED = new Unfinished();

        /** A new event. */
        record Deliver(ReplayEvent event) implements Step {}

        /** A progress mark: all matching events up to this commit have been delivered. */
        record Passed(long commitTs) implements Step {}

        /** A duplicate of an event that was already delivered. */
        record Repeated() implements Step {}

        /** A part of a commit whose remaining parts follow. */
        record Unfinished() implements Step {}
    }

    private final CommitParts parts = new CommitParts();

    /** The last commit that was delivered or passed, or after which the stream starts; -1 if there is none yet. */
    long lastCommitTs = -1;

    long delivered;

    // Number of events delivered for the last commit: one, or several if the node does not mark split commits. A
    // resumed stream sends them again.
    int ofLastCommit;

    private int toSkip;

    abstract MethodDescriptor<Q, R> method();

    /** Returns whether the server may end the stream normally. If not, any end is treated as a failure. */
    abstract boolean mayEnd();

    /** Returns the request for the next stream, and prepares to skip the events that it will repeat. */
    final Q next() {
        parts.clear();
        toSkip = ofLastCommit;
        return rest();
    }

    /** Returns the original request at first, and later one that starts at the last commit seen. */
    abstract Q rest();

    /** Processes a message from the stream. */
    abstract Step take(R message);

    /** Processes an event or a part of one. */
    final Step takeEvent(ReplayEvent part) {
        ReplayEvent event = parts.take(part);
        if (event == null) {
            return Step.UNFINISHED;
        }
        return advance(event) ? new Step.Deliver(event) : Step.REPEATED;
    }

    /** Advances past a complete event; returns false if it is a duplicate. */
    final boolean advance(ReplayEvent event) {
        boolean isOfLastCommit = ofLastCommit > 0 && event.getCommitTs() == lastCommitTs;
        if (isOfLastCommit && toSkip > 0) {
            toSkip--;
            return false;
        }
        toSkip = 0;
        ofLastCommit = isOfLastCommit ? ofLastCommit + 1 : 1;
        lastCommitTs = event.getCommitTs();
        delivered++;
        return true;
    }
}
