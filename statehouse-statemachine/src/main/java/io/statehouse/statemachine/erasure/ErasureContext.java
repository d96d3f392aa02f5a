package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.retention.JournalRewrites;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.PendingHeads;
import java.util.List;

/**
 * The log entry within which an erasure takes a step.
 *
 * @param entropy the entry's random bytes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; the bytes are never modified
public record ErasureContext(
        WriteUnit unit, PendingHeads heads, JournalRewrites rewrites, byte[] entropy, Committer committer) {
    /** The entry's side of a step, which owns the counters and hashes. */
    public interface Committer {
        /** Returns the numbers that the next commit gets. */
        CommitPoint nextPoint();

        void commit(CommittedTransaction commit, List<Voucher> vouchers);

        /** Adds to the part of the digest that no version row accounts for. */
        void trim(StateDigest difference);
    }

    CommitTs lastCommit() {
        return new CommitTs(committer.nextPoint().commitTs().value() - 1);
    }
}
