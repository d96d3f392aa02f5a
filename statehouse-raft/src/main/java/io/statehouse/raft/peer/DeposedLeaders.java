package io.statehouse.raft.peer;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Prevents a member from both acknowledging entries to an old leader and voting for a candidate that lacks them.
 *
 * <p>Ratis recognizes the leader under the member's lock, but appends after releasing it. A vote in between does not
 * see the entries. The old leader would count the acknowledgment toward a majority and commit entries that the new
 * leader truncates. So the member rechecks its term after appending, and rechecks its log after a vote has changed its
 * term. Whichever comes second detects the other.
 */
final class DeposedLeaders {
    private final LongSupplier currentTerm;

    /** Creates the check; {@code currentTerm} supplies this member's term. */
    DeposedLeaders(LongSupplier currentTerm) {
        this.currentTerm = currentTerm;
    }

    /** Returns the response, or NOT_LEADER if this member's term has advanced beyond the leader's. */
    AppendEntriesReplyProto response(long leaderTerm, AppendEntriesReplyProto response) {
        long own = currentTerm.getAsLong();
        return own <= leaderTerm
                ? response
                : response.toBuilder()
                        .setResult(AppendResult.NOT_LEADER)
                        .setTerm(own)
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                        .build();
    }

    /**
     * Returns the vote, or a rejection if the log is now ahead of the candidate's. Ratis reads the response's last
     * entry after it has decided the vote.
     */
    static RequestVoteReplyProto vote(TermIndexProto candidateEnd, RequestVoteReplyProto vote) {
        return TermIndex.valueOf(vote.getLastEntry()).compareTo(TermIndex.valueOf(candidateEnd)) <= 0
                ? vote
                : vote.toBuilder()
                        .setServerReply(vote.getServerReply().toBuilder().setSuccess(false))
                        .build();
    }
}
