package io.statehouse.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class DeposedLeadersTest {
    private static final long TERM = 3;
    private static final AppendEntriesReplyProto ANSWER = AppendEntriesReplyProto.newBuilder()
            .setResult(AppendResult.SUCCESS)
            .setTerm(TERM)
            .setMatchIndex(7)
            .build();

    @Test
    void whoHasVotedForAnotherSinceAcknowledgesNoEntries() {
        var answer = new DeposedLeaders(() -> TERM + 1).response(TERM, ANSWER);

        assertThat(answer.getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(answer.getTerm()).isEqualTo(TERM + 1);
        assertThat(answer.getMatchIndex()).isNegative();
    }

    /** The first entries of a leader may be what tells this member of its term; the answer still has the one before. */
    @Test
    void theLeaderOfTheTermHearsWhatWasTaken() {
        var answer = ANSWER.toBuilder().setTerm(TERM - 1).build();

        assertThat(new DeposedLeaders(() -> TERM).response(TERM, answer)).isEqualTo(answer);
    }

    /** The vote was decided before they were in the log. */
    @Test
    void whoHasTakenEntriesSinceDoesNotVoteForACandidateThatLacksThem() {
        var vote = RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                .setLastEntry(TermIndex.valueOf(TERM, 7).toProto())
                .build();

        assertThat(DeposedLeaders.vote(TermIndex.valueOf(TERM, 7).toProto(), vote))
                .isEqualTo(vote);
        assertThat(DeposedLeaders.vote(TermIndex.valueOf(TERM, 6).toProto(), vote)
                        .getServerReply()
                        .getSuccess())
                .isFalse();
    }
}
