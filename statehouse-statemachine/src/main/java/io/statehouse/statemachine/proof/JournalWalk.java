package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.HollowCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.journal.HashChain;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Scans the journal and verifies each commit's position, chain hash, values and derived rows. */
final class JournalWalk {
    /** A step may block other work, so it is limited to a few large commits. */
    private static final int BYTES_PER_STEP = 2 << 20;

    private final Rows rows;
    private final Applied target;
    private final Horizon horizon;
    private final DerivedRows derived;
    private final RewrittenCommits rewritten;
    private CommitTs reached;
    private byte[] chain;
    private long wallMillis;
    private long hollow;

    /** Null after a hollow commit, which has none. */
    private @Nullable StateDigest digest = StateDigest.EMPTY;

    /**
     * Creates a scan of the journal.
     *
     * @param from the commit before the first one to verify; it and all earlier commits are trusted
     */
    JournalWalk(Rows rows, Applied target, CommitTs from) {
        this.rows = rows;
        this.target = target;
        this.horizon = HorizonCodec.read(rows);
        this.derived = new DerivedRows(rows);
        this.rewritten = new RewrittenCommits(rows);
        this.reached = from;
        this.chain = new byte[Sha256.BYTES];
    }

    /** Loads the chain hash, wall time and digest of the commit before the first one to verify. */
    @Nullable
    Mismatch begin() {
        if (reached.isAfter(target.commitTs())) {
            reached = target.commitTs();
        }
        if (reached.equals(CommitTs.ZERO)) {
            return null;
        }
        byte[] row = rows.get(Table.JOURNAL, KeyCodec.ofNumber(reached.value()));
        JournalRecord record = row == null ? null : JournalRecord.read(reached, row);
        if (record == null) {
            return new Mismatch(reached, "the commit before the first one to verify cannot be read");
        }
        try {
            chain = HollowCodec.chainHashAt(reached, rows);
        } catch (StoreFailedException e) {
            return new Mismatch(reached, "the chain hash before the first commit to verify cannot be derived");
        }
        wallMillis = record.commit().wallMillis();
        digest = record.isHollow() ? null : record.digest();
        return null;
    }

    /** Verifies the next commits, up to about {@code operationsMax} operations; returns null if they are intact. */
    @Nullable
    Mismatch step(int operationsMax) {
        KeyRange range = KeyRange.between(KeyCodec.ofNumber(reached.value() + 1), null);
        try (Cursor cursor = rows.ascending(Table.JOURNAL, range)) {
            int operations = 0;
            for (int bytes = 0; operations < operationsMax && bytes < BYTES_PER_STEP && !isAtTarget(); ) {
                CommitTs at = reached.next();
                if (!cursor.advance() || !Arrays.equals(cursor.key(), KeyCodec.ofNumber(at.value()))) {
                    return new Mismatch(at, "the commit is missing in the journal");
                }
                byte[] row = cursor.value();
                JournalRecord record = JournalRecord.read(at, row);
                String wrong = verify(at, record);
                if (record == null || wrong != null) {
                    return new Mismatch(at, String.valueOf(wrong));
                }
                reached = at;
                bytes += row.length;
                operations += Math.max(1, record.commit().events().size());
            }
            return isAtTarget() ? atTarget(cursor) : null;
        }
    }

    private @Nullable String verify(CommitTs at, @Nullable JournalRecord record) {
        if (record == null) {
            return "the row of the journal cannot be read";
        }
        if (!record.commit().commitTs().equals(at)) {
            return "the event claims to be commit " + record.commit().commitTs();
        }
        String unlinked = link(record);
        if (unlinked != null) {
            return unlinked;
        }
        Integer forged = record.firstForgedValue();
        if (forged != null) {
            return "the value of operation " + forged + " does not match its hash in the event";
        }
        if (record.commit().wallMillis() < wallMillis
                && !LogTimeResets.isReset(record.commit().txnId(), at)) {
            return "the wall time is earlier than that of the previous commit";
        }
        wallMillis = record.commit().wallMillis();
        if (record.isHollow()) {
            digest = null;
            return null;
        }
        DerivedRows.Findings findings = derived.compare(record);
        StateDigest expected =
                digest == null ? record.digest() : digest.plus(HashChain.increment(findings.digest(), record.nonce()));
        digest = record.digest();
        // The rows of erased versions cannot be recomputed, so the stored digest of such a commit is trusted.
        if (findings.wrong() == null && !record.hasErased() && !record.isRewritten() && !expected.equals(digest)) {
            return "the rows of this commit do not match its stored digest";
        }
        return findings.wrong();
    }

    /** Advances the chain; returns why the commit does not continue it, or null. */
    private @Nullable String link(JournalRecord record) {
        if (record.isHollow()) {
            return linkHollow(record);
        }
        if (record.isRewritten()) {
            String wrong = rewritten.check(record, chain);
            chain = record.chainHash();
            return wrong;
        }
        chain = HashChain.next(chain, record.event(), !record.isLegacy());
        return Arrays.equals(chain, record.chainHash()) && record.originalEventHash().length == 0
                ? null
                : "the chain hash does not match the event and the previous hash";
    }

    private @Nullable String linkHollow(JournalRecord record) {
        hollow++;
        if (record.commit().commitTs().isAfter(horizon.newestHollow())) {
            return "the commit is hollow although the horizon has not reached it";
        }
        if (hollow > horizon.hollowCommits()) {
            return "the journal has more hollow commits than the " + horizon.hollowCommits() + " that the horizon made";
        }
        chain = Sha256.of(chain, record.originalEventHash());
        return record.chainHash().length == 0 || Arrays.equals(chain, record.chainHash())
                ? null
                : "the chain hash does not follow from the hashes of the hollow commits";
    }

    /** Returns how many of the verified commits are hollow. */
    long hollow() {
        return hollow;
    }

    /** Returns how many of the verified commits an erasure has rewritten. */
    long rewritten() {
        return rewritten.count();
    }

    private @Nullable Mismatch atTarget(Cursor cursor) {
        if (cursor.advance()) {
            return new Mismatch(
                    new CommitTs(KeyCodec.number(cursor.key())), "the journal extends beyond the last applied commit");
        }
        return Arrays.equals(chain, target.chainHash())
                ? null
                : new Mismatch(reached, "the final chain hash differs from the stored one");
    }

    boolean isAtTarget() {
        return reached.equals(target.commitTs());
    }

    /** Returns the last verified commit. */
    CommitTs reached() {
        return reached;
    }

    /** Returns the chain hash as of the last verified commit. */
    byte[] chain() {
        return chain.clone();
    }
}
