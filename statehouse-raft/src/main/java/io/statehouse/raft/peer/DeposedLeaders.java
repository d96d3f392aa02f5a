package io.statehouse.raft.peer;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a member from voting for a candidate that lacks entries which the member acknowledges to the old leader.
 *
 * <p>Ratis recognises the leader under the lock of the member, and appends after it has let go of that lock. A vote in between
 * does not see the entries. The old leader would count their acknowledgement for a majority and commit what the new one cuts
 * off. So the member looks at its term again when the entries are in its log, and at its log again when the vote has changed
 * its term: whichever comes second finds the other.
 */
final class DeposedLeaders {
    private final LongSupplier currentTerm;

    /** @param currentTerm that of this member */
    DeposedLeaders(LongSupplier currentTerm) {
        this.currentTerm = currentTerm;
    }

    /** The answer to the leader of a term, or that this member no longer follows it. */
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

    /** The vote, or a refusal when the log has become longer than the candidate's; Ratis adds the end of the log last. */
    static RequestVoteReplyProto vote(TermIndexProto candidateEnd, RequestVoteReplyProto vote) {
        return TermIndex.valueOf(vote.getLastEntry()).compareTo(TermIndex.valueOf(candidateEnd)) <= 0
                ? vote
                : vote.toBuilder()
                        .setServerReply(vote.getServerReply().toBuilder().setSuccess(false))
                        .build();
    }
}
