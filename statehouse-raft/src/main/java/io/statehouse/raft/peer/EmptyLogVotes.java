package io.statehouse.raft.peer;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;

/**
 * Makes the votes of a member with an empty log count.
 *
 * <p>A Ratis candidate that knows of a commit discards the vote of a voter with an empty log, assuming that its disk
 * was lost. If the leader dies right after the first commits, the two survivors may then never elect a new one. Here a
 * lost disk is detected at startup, so an empty log only means that no entry has arrived yet. The vote is therefore
 * sent without a log position, as old Ratis releases do; such votes are counted.
 */
final class EmptyLogVotes {
    private EmptyLogVotes() {}

    static RequestVoteReplyProto withoutEmptyPosition(RequestVoteReplyProto vote) {
        return vote.hasLastEntry() && vote.getLastEntry().getTerm() == 0
                ? vote.toBuilder().clearLastEntry().build()
                : vote;
    }
}
