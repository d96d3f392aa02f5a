package io.statehouse.raft.peer;

import io.statehouse.raft.ConditionWait;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Ensures that a follower acknowledges only entries that it has fsynced.
 *
 * <p>Ratis waits for the fsync except in two cases: entries that replace others that were already fsynced, and entries
 * that the leader resends after restarting replication to this follower. Both may not be durable yet, and the leader
 * would count them toward a majority.
 */
final class FlushedAppends {
    /** About one second. After this many polls, the leader is asked to resend the entries that are not flushed. */
    static final int POLLS_MAX = 500;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final LongSupplier flushIndex;
    private final int pollsMax;

    /** Creates the check; {@code flushIndex} supplies the last fsynced index of this member's log. */
    FlushedAppends(LongSupplier flushIndex, int pollsMax) {
        this.flushIndex = flushIndex;
        this.pollsMax = pollsMax;
    }

    /** Returns the response once the entries that it acknowledges are flushed, or a resend request on timeout. */
    AppendEntriesReplyProto afterFlush(AppendEntriesReplyProto response) {
        long flushed = flushIndex.getAsLong();
        for (int polls = 1; flushed < response.getMatchIndex(); polls++) {
            if (polls >= pollsMax || !ConditionWait.isOver(POLL_INTERVAL)) {
                return sendAgain(response, flushed + 1);
            }
            flushed = flushIndex.getAsLong();
        }
        return response;
    }

    /** Requests a resend. After a partial acknowledgment, the leader would not retry until it had a new entry. */
    private static AppendEntriesReplyProto sendAgain(AppendEntriesReplyProto response, long fromIndex) {
        return response.toBuilder()
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(fromIndex)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
