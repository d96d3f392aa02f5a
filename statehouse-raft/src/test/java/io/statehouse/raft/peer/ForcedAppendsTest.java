package io.statehouse.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.Test;

class ForcedAppendsTest {
    private static final int LOOKS_MAX = 10;
    private static final AppendEntriesReplyProto ANSWER =
            AppendEntriesReplyProto.newBuilder().setMatchIndex(7).build();

    @Test
    void entriesAreAcknowledgedWhenTheyAreOnTheDisk() {
        var disk = new AtomicLong(4);
        // One entry more at each look.
        var appends = new FlushedAppends(disk::incrementAndGet, LOOKS_MAX);

        assertThat(appends.afterFlush(ANSWER)).isEqualTo(ANSWER);
        assertThat(disk).hasValue(ANSWER.getMatchIndex());
    }

    @Test
    void onADiskThatHangsTheLeaderHasToSendAgainWhatIsNotThere() {
        var answer = new FlushedAppends(() -> 5, LOOKS_MAX).afterFlush(ANSWER);

        assertThat(answer.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(answer.getNextIndex()).isEqualTo(6);
        assertThat(answer.getMatchIndex()).isNegative();
    }

    @Test
    void anAnswerToAHeartbeatWaitsForNothing() {
        var heartbeat = ANSWER.toBuilder().setMatchIndex(-1).build();

        assertThat(new FlushedAppends(() -> -1, LOOKS_MAX).afterFlush(heartbeat))
                .isEqualTo(heartbeat);
    }
}
