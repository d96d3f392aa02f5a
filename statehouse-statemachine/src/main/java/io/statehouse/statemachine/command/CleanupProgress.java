package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;
import java.util.List;

/**
 * The state of the disk cleanup on all members.
 *
 * @param closedThrough the receipts of erasures that finished at or before this commit are closed. Only this is final: while a
 *     receipt is open, a clean member can install a snapshot from one that is not
 */
public record CleanupProgress(CommitTs closedThrough, List<MemberCleanup> members) {
    public static final CleanupProgress NONE = new CleanupProgress(CommitTs.ZERO, List.of());

    public CleanupProgress {
        members = List.copyOf(members);
    }

    /** Returns whether every member's disk is clean of the erasure that finished at this commit. */
    public boolean isClosed(CommitTs finished) {
        return !finished.isAfter(closedThrough);
    }
}
