package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.ledger.HollowIds;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One bounded step of the horizon, which visits old commits to drop deleted keys and to hollow what is then empty.
 *
 * <p>Each namespace has a mark. It stays below the floors of all the namespace's timelines, so no view, scoped replay or
 * rewind can need what the step removes.
 */
public final class HorizonStep {
    private static final long ENTRY_OPERATIONS_MAX = 8_000;
    private static final long ENTRY_BYTES_MAX = 8L << 20;

    /** A dropped key's name is in the heap about this many times until the entry is written. */
    private static final int KEY_COPIES = 6;

    private final Applied applied;
    private final WriteUnit unit;
    private final Erasure erasure;
    private final Hollowing hollowing;
    private final Budget budget;
    private Horizon horizon;

    /** The work of all ticks of a log entry. Reading and hollowing the last commit may exceed it. */
    public record Budget(Allowance operations, Allowance journalBytes, Allowance nameBytes) {
        public static Budget ofEntry() {
            return new Budget(
                    Allowance.of(ENTRY_OPERATIONS_MAX), Allowance.of(ENTRY_BYTES_MAX), Allowance.of(ENTRY_BYTES_MAX));
        }

        public boolean hasRoom() {
            return canDrop() && journalBytes.hasRoom();
        }

        private boolean canDrop() {
            return operations.hasRoom() && nameBytes.hasRoom();
        }
    }

    public HorizonStep(Applied applied, WriteUnit unit, JournalRewrites rewrites, Budget budget) {
        this.applied = applied;
        this.unit = unit;
        this.erasure = new Erasure(applied.trimming(), applied.logWallMillis(), unit, rewrites);
        this.hollowing = new Hollowing(unit, rewrites);
        this.budget = budget;
        this.horizon = HorizonCodec.read(unit);
    }

    /** Returns whether a tick would find work at a log time. */
    public static boolean isDue(Rows rows, long logWallMillis) {
        Horizon horizon = HorizonCodec.read(rows);
        if (!horizon.isOn()) {
            return false;
        }
        for (Row retention : rows.all(Table.RETENTION, KeyRange.all())) {
            HorizonMark mark = HorizonMark.read(retention.key(), rows);
            if (mark.hasQueued()
                    || (mayBeOld(mark, horizon, logWallMillis)
                            && next(retention.key(), mark, lowestFloor(retention, rows), rows) != null)) {
                return true;
            }
        }
        return false;
    }

    /** Has a commit visited again, after an erasure removed versions from it. */
    public static void revisit(String namespace, CommitTs at, WriteUnit unit) {
        HorizonMark.revisit(KeyCodec.ofNamespace(TimelineId.MAIN, namespace), Set.of(at), unit);
    }

    /** Takes the step, and returns the totals of the removed versions. */
    public Applied.Trimming run() {
        Horizon before = horizon;
        List<Row> namespaces = unit.all(Table.RETENTION, KeyRange.all());
        HistoryRetention.rotate(namespaces, applied.logWallMillis());
        for (Row retention : namespaces) {
            if (budget.hasRoom()) {
                advance(retention.key(), lowestFloor(retention, unit));
            }
        }
        if (!horizon.equals(before)) {
            HorizonCodec.write(horizon, unit);
        }
        return erasure.finish();
    }

    private void advance(byte[] namespace, CommitTs floor) {
        while (budget.hasRoom()) {
            HorizonMark mark = HorizonMark.read(namespace, unit);
            CommitTs at = mark.hasQueued() ? mark.take(namespace, unit) : pass(namespace, mark, floor);
            if (at == null) {
                break;
            }
            visit(namespace, at);
        }
        budget.operations.spend(1);
    }

    /** Moves the mark over the next commit and returns that commit; null if it must wait. */
    private @Nullable CommitTs pass(byte[] namespace, HorizonMark mark, CommitTs floor) {
        long now = applied.logWallMillis();
        CommitTs next = mayBeOld(mark, horizon, now) ? next(namespace, mark, floor, unit) : null;
        if (next == null) {
            return null;
        }
        long wallMillis = LogTimeResets.wallMillis(next, now, unit);
        // The sweep of the ledger reads a commit's id from the journal.
        if (wallMillis > now - horizon.ageMillis()
                || next.isAfter(applied.ledgerSweep().commitsSwept())) {
            budget.journalBytes.spend(JournalCodec.rowOf(next, unit).length);
            HorizonMark.move(namespace, mark.at(), wallMillis, unit);
            return null;
        }
        HorizonMark.move(namespace, next, 0, unit);
        return next;
    }

    private void visit(byte[] namespace, CommitTs at) {
        JournalRecord record = JournalRecord.of(at, unit);
        CommittedTransaction commit = record.commit();
        Set<CommitTs> again = new TreeSet<>();
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryDeleted && isDroppable(namespace, event, at)) {
                if (!budget.canDrop()) {
                    again.add(at);
                    break;
                }
                CommitTs created = drop(event, commit);
                if (!created.equals(at)) {
                    again.add(created);
                }
            }
        }
        HorizonMark.revisit(namespace, again, unit);
        budget.operations.spend(1L + commit.events().size() + commit.readSet().size());
        budget.journalBytes.spend(record.bytes());
        if (erasure.rewrites(at)) {
            erasure.finish();
            record = JournalRecord.of(at, unit);
        }
        if (HollowIds.mayForget(commit.txnId(), horizon, applied.logWallMillis()) && hollowing.isPossible(record)) {
            hollowing.hollow(record);
            horizon = HollowIds.add(commit.txnId(), horizon.plusHollow(at));
        }
    }

    /** Whether a delete is the last write of its key, and retention has removed those of earlier commits. */
    private boolean isDroppable(byte[] namespace, KeyEvent delete, CommitTs at) {
        if (!Arrays.equals(namespace, KeyCodec.ofNamespace(delete.key().agent()))) {
            return false;
        }
        byte[] head = unit.get(Table.HEADS, KeyCodec.ofKey(delete.key()));
        if (head == null || !HeadCodec.decode(head).equals(KeyHead.of(delete, at))) {
            return false;
        }
        try (Cursor older = unit.ascending(Table.VERSIONS, Erasure.olderThan(delete.key(), at))) {
            return !older.advance();
        }
    }

    /** Replaces the rows of a deleted key with its hash, and returns the commit that created the key. */
    private CommitTs drop(KeyEvent delete, CommittedTransaction commit) {
        byte[] key = KeyCodec.ofKey(delete.key());
        CommitTs created = new CommitTs(KeyCodec.number(Objects.requireNonNull(unit.get(Table.KEYS, key))));
        boolean _ = erasure.eraseOlder(delete.key(), commit.commitTs().next());
        KeyIndexer.remove(key, unit);
        unit.delete(Table.HEADS, key);
        unit.delete(Table.KEYS, key);
        Quotas.forgetKey(delete.key(), unit);
        DroppedNames.add(delete.key(), delete.version(), commit, unit);
        horizon = horizon.plusDroppedName();
        budget.operations.spend(2);
        budget.nameBytes.spend((long) KEY_COPIES * key.length);
        return created;
    }

    /** A time in the future was cached before log time was set back, so the commit must be read again. */
    private static boolean mayBeOld(HorizonMark mark, Horizon horizon, long nowMillis) {
        return mark.nextWallMillis() <= nowMillis - horizon.ageMillis() || mark.nextWallMillis() > nowMillis;
    }

    private static @Nullable CommitTs next(byte[] namespace, HorizonMark mark, CommitTs floor, Rows rows) {
        if (!floor.isAfter(mark.at().next())) {
            return null;
        }
        Row row = rows.first(Table.NAMESPACE_EVENTS, NamespaceCommits.after(namespace, mark.at()));
        CommitTs next = row == null ? floor : KeyCodec.commitTsOfListed(row.key());
        return floor.isAfter(next) ? next : null;
    }

    /** Returns the oldest commit at which any timeline of a namespace can be read. */
    private static CommitTs lowestFloor(Row retention, Rows rows) {
        CommitTs main = RetentionCodec.decode(retention.value()).floor();
        return rows.all(Table.META, TimelineCodec.forks(retention.key())).stream()
                .filter(fork -> main.isAfter(TimelineCodec.commitOfFork(fork.key())))
                .map(fork -> TimelineCodec.floorOfFork(fork.value()))
                .min(CommitTs::compareTo)
                .orElse(main);
    }
}
