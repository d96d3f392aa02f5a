package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;

/** Tracks the position of a watch, which resumes after the last progress mark or at the commit of the last event. */
final class WatchPosition extends FeedPosition<WatchRequest, WatchResponse> {
    private final WatchRequest whole;

    WatchPosition(WatchRequest whole) {
        this.whole = whole;
        this.lastCommitTs = whole.getStartTs() - 1;
    }

    @Override
    MethodDescriptor<WatchRequest, WatchResponse> method() {
        return WatchServiceGrpc.getWatchMethod();
    }

    @Override
    boolean mayEnd() {
        return false;
    }

    @Override
    WatchRequest rest() {
        if (lastCommitTs < 0) {
            return whole;
        }
        long next = ofLastCommit > 0 ? lastCommitTs : lastCommitTs + 1;
        return whole.toBuilder().setStartTs(next).build();
    }

    @Override
    Step take(WatchResponse message) {
        if (message.hasEvent()) {
            return takeEvent(message.getEvent());
        }
        // A lagging node reports its own, lower progress, which must not move the position back.
        if (message.getProgressTs() > lastCommitTs) {
            lastCommitTs = message.getProgressTs();
            ofLastCommit = 0;
        }
        return new Step.Passed(lastCommitTs);
    }
}
