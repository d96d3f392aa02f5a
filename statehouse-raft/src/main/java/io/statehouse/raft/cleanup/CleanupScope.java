package io.statehouse.raft.cleanup;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.Table;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Finds the tables in which erasures have left dead rows. */
final class CleanupScope {
    /** Tables affected besides the journal: values, parts, request fingerprints, and a running erasure's scope. */
    private static final List<Table> WITHOUT_NAMES = List.of(Table.VERSIONS, Table.READERS, Table.LEDGER, Table.META);

    private static final int PAGE = 1_000;

    private CleanupScope() {}

    /**
     * Returns the first key to compact in each affected table, for the erasures that finished after a commit.
     *
     * <p>Running erasures count too: a finished one does not tally the commits that a running one had already rewritten.
     */
    static Map<Table, byte[]> after(CommitTs cleanThrough, Erasures erasures) {
        long first = Long.MAX_VALUE;
        boolean hasNames = false;
        // Read first, so that an erasure that finishes meanwhile is in at least one of the two lists.
        for (ErasureReceipt erasure : erasures.running()) {
            if (erasure.tally().commits() > 0) {
                first = Math.min(first, erasure.tally().firstCommit().value());
            }
            hasNames |= erasure.request().withNames();
        }
        CommitTs after = cleanThrough;
        for (int size = PAGE; ; ) {
            List<ErasureReceipt> page = erasures.finishedAfter(after, size);
            for (ErasureReceipt erasure : page) {
                CommitTs from = erasure.tally().commits() == 0
                        ? erasure.finished().commitTs()
                        : erasure.tally().firstCommit();
                first = Math.min(first, from.value());
                hasNames |= erasure.request().withNames();
            }
            if (page.size() < size) {
                break;
            }
            // After a restore, several erasures share their last commit, so pages overlap by one commit.
            CommitTs next = new CommitTs(page.getLast().finished().commitTs().value() - 1);
            size = next.equals(after) ? 2 * size : PAGE;
            after = next;
        }
        Map<Table, byte[]> tables = new EnumMap<>(Table.class);
        (hasNames ? List.of(Table.values()) : WITHOUT_NAMES).forEach(table -> tables.put(table, new byte[0]));
        tables.put(Table.JOURNAL, KeyCodec.ofNumber(first));
        return tables;
    }
}
