package io.statehouse.node.erasure;

import io.statehouse.raft.Members;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.List;

/** Joins the record of an erasure with the state of the members' disks. */
public final class Receipts {
    private Receipts() {}

    /**
     * An erasure as callers see it.
     *
     * @param isClean whether it has finished and all members have removed the bytes
     */
    public record Receipt(ErasureReceipt erasure, List<Member> members, boolean isClean) {
        public Receipt {
            members = List.copyOf(members);
        }
    }

    /**
     * The disk of one member.
     *
     * @param cleanMillis 0 = not clean yet
     * @param waitingFor what its cleanup is waiting for; may be empty
     */
    public record Member(String nodeId, long cleanMillis, boolean isRemoved, String waitingFor) {}

    static Receipt of(StateMachine machine, ErasureReceipt erasure) {
        if (!erasure.isFinished()) {
            return new Receipt(erasure, List.of(), false);
        }
        CommitTs at = erasure.finished().commitTs();
        CleanupProgress progress = machine.cleanups().of(at);
        boolean isClean = progress.isClosed(at);
        List<Member> members = progress.members().stream()
                .map(member -> new Member(
                        Members.name(member.peerId()),
                        member.covers(at) ? member.cleanMillis() : 0,
                        member.isRemoved(),
                        isClean ? "" : member.waitingFor()))
                .toList();
        return new Receipt(erasure, members, isClean);
    }
}
