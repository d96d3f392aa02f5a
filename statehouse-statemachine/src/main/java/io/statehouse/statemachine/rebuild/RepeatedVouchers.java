package io.statehouse.statemachine.rebuild;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.erasure.Eraser;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.EventSeal;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.journal.HashChain;
import io.statehouse.statemachine.journal.Journal;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps erasures valid across a rewind. Erased data stays erased at every restore point, so the vouchers of commits that the rewind
 * removes are repeated in new commits.
 */
final class RepeatedVouchers {
    private static final int VOUCHERS_PER_COMMIT = 4_000;
    private static final int ROWS_PER_UNIT = 16;

    private final Store store;
    private final CommitTs point;
    /** In the heap until the end: about 100 bytes for each rewritten commit. */
    private final List<Voucher> orphaned = new ArrayList<>();

    RepeatedVouchers(Store store, CommitTs point) {
        this.store = store;
        this.point = point;
    }

    /** Notes the vouchers of a removed commit that are still in force for commits that stay. */
    void collect(JournalRecord removed) {
        for (Voucher voucher : removed.vouchers()) {
            if (!voucher.commitTs().isAfter(point)
                    && JournalRecord.of(voucher.commitTs(), store)
                            .vouchedBy()
                            .equals(removed.commit().commitTs())) {
                orphaned.add(voucher);
            }
        }
    }

    /** Appends the new commits, and moves the end of later erasures to the last one. */
    Applied append(Applied rewound) {
        Applied applied = rewound;
        for (int from = 0; from < orphaned.size(); from += VOUCHERS_PER_COMMIT) {
            applied = append(orphaned.subList(from, Math.min(orphaned.size(), from + VOUCHERS_PER_COMMIT)), applied);
        }
        moveReceipts(applied.point());
        return applied;
    }

    private Applied append(List<Voucher> vouchers, Applied before) {
        CommitTs at = before.commitTs().next();
        for (int from = 0; from < vouchers.size(); from += ROWS_PER_UNIT) {
            try (WriteUnit unit = new WriteUnit(store)) {
                for (Voucher voucher : vouchers.subList(from, Math.min(vouchers.size(), from + ROWS_PER_UNIT))) {
                    byte[] row = JournalRecord.of(voucher.commitTs(), store).withVouchedBy(at);
                    unit.put(Table.JOURNAL, KeyCodec.ofNumber(voucher.commitTs().value()), row);
                }
                store.write(unit);
            }
        }
        var origin = new CommitOrigin("", "", List.of(new CommitOrigin.Label(Eraser.LABEL, "restored")));
        var commit = new CommittedTransaction(
                at, before.wallMillis(), new TxnId("erasure-" + at), List.of(), List.of(), origin);
        EventSeal seal = HashChain.seal(before.chainHash(), at, before.featureLevel(), vouchers);
        StateDigest increment = HashChain.increment(StateDigest.EMPTY, seal.nonce());
        StateDigest digest = before.digest().plus(increment);
        try (WriteUnit unit = new WriteUnit(store)) {
            byte[] chain = Journal.append(commit, seal, new CommitHashes(before.chainHash(), digest), unit);
            store.write(unit);
            return before.committed(new CommitPoint(at, before.wallMillis()), chain, digest)
                    .trimmedBy(increment);
        }
    }

    /** Members report clean disks by commit, so no erasure may end in the future. */
    private void moveReceipts(CommitPoint last) {
        List<ErasureReceipt> later = new Erasures(store).finishedAfter(point, Integer.MAX_VALUE);
        try (WriteUnit unit = new WriteUnit(store)) {
            later.forEach(receipt -> unit.delete(
                    Table.META, ErasureCodec.finishedKey(receipt.finished().commitTs(), receipt.number())));
            for (ErasureReceipt receipt : later) {
                CommitPoint finished =
                        new CommitPoint(last.commitTs(), receipt.finished().wallMillis());
                Erasures.save(
                        new ErasureReceipt(
                                receipt.number(), receipt.request(), receipt.tally(), receipt.anchors(), finished),
                        unit);
            }
            store.write(unit);
        }
    }
}
