package io.statehouse.raft.cleanup;

import io.statehouse.raft.disk.CleanMark;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the keys at which erasures have left dead rows. */
final class CleanupScope {
    /** Tables affected besides the journal: values, parts, request fingerprints, and a running erasure's scope. */
    private static final List<Table> WITHOUT_NAMES = List.of(Table.VERSIONS, Table.READERS, Table.LEDGER, Table.META);

    private static final List<KeyRange> EVERY_KEY = List.of(KeyRange.all());
    private static final int PAGE = 1_000;

    private CleanupScope() {}

    /**
     * Returns the keys to compact in each affected table, for the erasures that finished after a commit.
     *
     * <p>Receipts locate the rewritten commits. The other tables are ordered by names, which receipts do not hold, so they are
     * rewritten whole.
     *
     * @param mark of the database to clean
     */
    static Map<Table, List<KeyRange>> after(CommitTs cleanThrough, CleanMark mark, Erasures erasures) {
        List<ErasureReceipt> receipts = receiptsAfter(cleanThrough, erasures);
        boolean hasNames =
                receipts.stream().anyMatch(erasure -> erasure.request().withNames());
        Map<Table, List<KeyRange>> tables = new EnumMap<>(Table.class);
        (hasNames ? List.of(Table.values()) : WITHOUT_NAMES).forEach(table -> tables.put(table, EVERY_KEY));
        // A database that was never cleaned may be a restored one, whose files hold commits that a rollback removed.
        tables.put(
                Table.JOURNAL,
                mark.through().equals(CommitTs.ZERO)
                        ? EVERY_KEY
                        : receipts.stream().flatMap(CleanupScope::rewritten).toList());
        return tables;
    }

    /** Running erasures count too: a finished one does not tally the commits that a running one had already rewritten. */
    private static List<ErasureReceipt> receiptsAfter(CommitTs cleanThrough, Erasures erasures) {
        // Read first, so that an erasure that finishes meanwhile is in at least one of the two lists.
        List<ErasureReceipt> receipts = new ArrayList<>();
        erasures.running().forEach(erasure -> receipts.add(withoutAnchors(erasure)));
        CommitTs after = cleanThrough;
        for (int size = PAGE; ; ) {
            List<ErasureReceipt> page = erasures.finishedAfter(after, size);
            page.forEach(erasure -> receipts.add(withoutAnchors(erasure)));
            if (page.size() < size) {
                return receipts;
            }
            // After a restore, several erasures share their last commit, so pages overlap by one commit.
            CommitTs next = new CommitTs(page.getLast().finished().commitTs().value() - 1);
            size = next.equals(after) ? 2 * size : PAGE;
            after = next;
        }
    }

    /** A receipt may have thousands of anchors. */
    private static ErasureReceipt withoutAnchors(ErasureReceipt erasure) {
        return new ErasureReceipt(erasure.number(), erasure.request(), erasure.tally(), List.of(), erasure.finished());
    }

    private static Stream<KeyRange> rewritten(ErasureReceipt erasure) {
        ErasureReceipt.Tally tally = erasure.tally();
        if (!erasure.request().isExact() && tally.commits() > 0) {
            return Stream.of(
                    KeyRange.between(KeyCodec.ofNumber(tally.firstCommit().value()), null));
        }
        return tally.rewritten().ranges().stream()
                .map(range -> KeyRange.between(KeyCodec.ofNumber(range.first()), KeyCodec.ofNumber(range.last() + 1)));
    }
}
