package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.journal.HashChain;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Verifies commits that an erasure rewrote against the vouchers of later commits, and counts them. */
final class RewrittenCommits {
    /** Steps of an erasure interleave in the journal, one for each agent and timeline. */
    private static final int CACHED_COMMITS_MAX = 32;

    private final Rows rows;
    private final LinkedHashMap<CommitTs, Map<CommitTs, byte[]>> vouchers = new LinkedHashMap<>();
    private long count;

    RewrittenCommits(Rows rows) {
        this.rows = rows;
    }

    long count() {
        return count;
    }

    /**
     * Returns what is wrong with a rewritten commit; null if nothing is. The vouching commit is verified when the walk reaches it.
     *
     * @param before the previous chain hash
     */
    @Nullable
    String check(JournalRecord record, byte[] before) {
        count++;
        if (!record.isLegacy() && !Arrays.equals(Sha256.of(before, record.originalEventHash()), record.chainHash())) {
            return "the chain hash does not follow from the hash of the original event";
        }
        CommitTs at = record.commit().commitTs();
        byte[] voucher =
                record.vouchedBy().isAfter(at) ? vouchersOf(record.vouchedBy()).get(at) : null;
        return Arrays.equals(voucher, HashChain.voucher(record, () -> before))
                ? null
                : "the event was rewritten, and commit " + record.vouchedBy() + " does not vouch for it";
    }

    private Map<CommitTs, byte[]> vouchersOf(CommitTs at) {
        Map<CommitTs, byte[]> known = vouchers.get(at);
        if (known == null) {
            known = read(at);
        }
        vouchers.putLast(at, known);
        if (vouchers.size() > CACHED_COMMITS_MAX) {
            vouchers.pollFirstEntry();
        }
        return known;
    }

    private Map<CommitTs, byte[]> read(CommitTs at) {
        byte[] row = rows.get(Table.JOURNAL, KeyCodec.ofNumber(at.value()));
        JournalRecord record = row == null ? null : JournalRecord.read(row);
        Map<CommitTs, byte[]> found = new HashMap<>();
        if (record != null && !record.isRewritten()) {
            record.vouchers().forEach(voucher -> found.put(voucher.commitTs(), voucher.hash()));
        }
        return found;
    }
}
