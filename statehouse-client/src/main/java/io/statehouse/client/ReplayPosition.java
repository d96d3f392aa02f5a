package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.Consistency;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.ReplayRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;

/** Tracks the position of a replay, so that it can resume on another node. */
final class ReplayPosition extends FeedPosition<ReplayRequest, ReplayEvent> {
    private final ReplayRequest whole;

    ReplayPosition(ReplayRequest whole) {
        this.whole = whole;
    }

    @Override
    MethodDescriptor<ReplayRequest, ReplayEvent> method() {
        return StatehouseServiceGrpc.getReplayMethod();
    }

    @Override
    boolean mayEnd() {
        return true;
    }

    @Override
    Step take(ReplayEvent part) {
        return takeEvent(part);
    }

    @Override
    ReplayRequest rest() {
        if (delivered == 0) {
            return whole;
        }
        var rest = whole.toBuilder();
        if (whole.getReverse()) {
            rest.setEndTs(lastCommitTs);
        } else {
            rest.setStartTs(lastCommitTs);
        }
        if (whole.getLimit() > 0) {
            rest.setLimit(whole.getLimit() - delivered + ofLastCommit);
        }
        // The next node may lag behind the previous one. It must catch up first, or it would end the replay early.
        var options = rest.getOptionsBuilder();
        if (options.getConsistency() != Consistency.CONSISTENCY_LINEARIZABLE) {
            options.setConsistency(Consistency.CONSISTENCY_AT_LEAST)
                    .setAtLeastCommitTs(Math.max(options.getAtLeastCommitTs(), lastCommitTs));
        }
        return rest.build();
    }
}
