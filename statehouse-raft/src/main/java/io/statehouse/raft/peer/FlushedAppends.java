package io.statehouse.raft.peer;

import io.statehouse.raft.ConditionWait;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Lets a follower acknowledge only entries that are on its disk.
 *
 * <p>Ratis waits for the disk with every entry but two kinds: those that have taken the place of others, which had been forced,
 * and those that a leader sends again because it began anew with this follower. Both may still be on their way to the disk, and
 * the leader would count them for a majority.
 */
final class FlushedAppends {
    /** About a second. After so many looks at the log the leader has to send again what the disk does not have. */
    static final int POLLS_MAX = 500;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final LongSupplier flushIndex;
    private final int pollsMax;

    /** @param flushIndex up to where this member's log is on its disk */
    FlushedAppends(LongSupplier flushIndex, int pollsMax) {
        this.flushIndex = flushIndex;
        this.pollsMax = pollsMax;
    }

    /** The answer as soon as it is true. */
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

    /** Were less acknowledged instead, the leader would not ask for the rest before it has a new entry. */
    private static AppendEntriesReplyProto sendAgain(AppendEntriesReplyProto response, long fromIndex) {
        return response.toBuilder()
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(fromIndex)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
