package io.statehouse.node.erasure;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.Members;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the record of an erasure with the state of the members' disks and of the archive. */
public final class Receipts {
    private Receipts() {}

    /**
     * An erasure as callers see it.
     *
     * @param isClean whether it has finished and all members have removed the bytes
     */
    public record Receipt(ErasureReceipt erasure, List<Member> members, boolean isClean, Archive archive) {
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

    /** The state of an erasure in the continuous backup. */
    public enum Archive {
        /** This node has no archive. */
        NONE,
        /** A restore would bring the data back. */
        PENDING,
        /** Every restore erases the data, but the archive still holds its bytes. */
        RECORDED,
        EXPIRED
    }

    static Receipt of(StateMachine machine, ErasureReceipt erasure, @Nullable ArchiveStatus archive) {
        if (!erasure.isFinished()) {
            return new Receipt(erasure, List.of(), false, archive == null ? Archive.NONE : Archive.PENDING);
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
        return new Receipt(erasure, members, isClean, archive == null ? Archive.NONE : stateIn(archive.erasures(), at));
    }

    private static Archive stateIn(ArchiveStatus.ErasureMarks marks, CommitTs finished) {
        if (finished.value() <= marks.expiredThrough().value()) {
            return Archive.EXPIRED;
        }
        return finished.value() <= marks.recordedThrough().value() ? Archive.RECORDED : Archive.PENDING;
    }
}
