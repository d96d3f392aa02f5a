package io.statehouse.statemachine.rebuild;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.HoldCodec;
import io.statehouse.statemachine.codec.HollowCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LedgerCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalIndex;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.proof.VersionCount;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.retention.InheritedDeadlines;
import io.statehouse.statemachine.retention.KeyExpirations;
import io.statehouse.statemachine.retention.RenewedDeadlines;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeptReply;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.timeline.TimelineChanges;
import io.statehouse.statemachine.view.Timelines;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rolls a store back to its state just after a commit by undoing later commits, newest first.
 *
 * <p>The remaining rows are untouched, so versions, times, chain hash and digest are those of that commit. Run it only
 * on an offline copy: a failure partway leaves the copy unusable.
 */
public final class Rewind {
    private static final int COMMITS_PER_UNIT = 50;
    private static final int ROWS_PER_UNIT = 1_000;
    private static final byte[] START = new byte[0];

    private final Store store;
    private final CommitPoint point;
    private final RepeatedVouchers vouchers;
    /** Whether an undone commit contained a version that was already erased. */
    private boolean hasErased;

    /** Timelines on which the expiry of an inherited value was undone, and must be scheduled again. */
    private final Set<TimelineId> withInheritedExpiry = new HashSet<>();

    private Rewind(Store store, CommitPoint point) {
        this.store = store;
        this.point = point;
        this.vouchers = new RepeatedVouchers(store, point.commitTs());
    }

    /**
     * Rewinds and flushes the store. Erased data stays erased; if it was erased after the commit, new commits without
     * operations are appended to vouch for the erasure.
     *
     * @throws IllegalArgumentException if the store has no such commit, retention has removed versions that it needs,
     *     or an erasure is running
     */
    public static Applied run(Store store, CommitTs to) {
        Backfill.run(store);
        Applied now = AppliedCodec.read(store);
        byte[] last = store.get(Table.JOURNAL, KeyCodec.ofNumber(to.value()));
        if (to.isAfter(now.commitTs()) || last == null) {
            throw new IllegalArgumentException("there is no commit " + to + "; the last one is " + now.commitTs());
        }
        if (new Erasures(store).isAnyRunning()) {
            throw new IllegalArgumentException("an erasure is running; it must finish before the store is rewound");
        }
        if (HollowCodec.isHollow(last)) {
            throw new IllegalArgumentException(
                    "commit " + to
                            + " is beyond the horizon, so it can no longer be restored; choose a later commit or an older backup");
        }
        JournalRecord record = JournalRecord.read(last);
        if (record == null) {
            throw new StoreFailedException("the row of commit " + to + " cannot be read");
        }
        Rewind rewind = new Rewind(store, new CommitPoint(to, record.commit().wallMillis()));
        rewind.rollBackRetention();
        return rewind.run(now, record);
    }

    /**
     * Rewinds retention progress, so that the policies, which are kept, process the commits again. Runs first because
     * it rejects a commit below a floor, where rows are missing.
     */
    private void rollBackRetention() {
        try (WriteUnit unit = new WriteUnit(store)) {
            for (Row row : store.all(Table.RETENTION, KeyRange.all())) {
                Retained retained = RetentionCodec.decode(row.value());
                if (retained.floor().isAfter(point.commitTs())) {
                    throw new IllegalArgumentException("a namespace retains history only since commit "
                            + retained.floor() + ", so commit " + point.commitTs() + " can no longer be restored");
                }
                unit.put(Table.RETENTION, row.key(), RetentionCodec.encode(rolledBack(row.key(), retained)));
            }
            store.write(unit);
        }
        store.all(Table.RETENTION, KeyRange.all()).forEach(row -> rollBackHolds(row.key()));
    }

    /** A hold of one pass replaces that of the other, so both start again when holds may be lost. */
    private Retained rolledBack(byte[] namespace, Retained retained) {
        boolean isRestarted = (isBeyond(retained.cut()) || isBeyond(retained.seen()))
                && store.first(Table.META, HoldCodec.of(namespace)) != null;
        return new Retained(
                retained.policy(),
                retained.floor(),
                rolledBack(retained.cut(), isRestarted),
                rolledBack(retained.seen(), isRestarted),
                false);
    }

    private Retained.Mark rolledBack(Retained.Mark mark, boolean isRestarted) {
        return isRestarted || isBeyond(mark) ? Retained.Mark.START : new Retained.Mark(mark.at(), mark.commits(), 0, 0);
    }

    /** A mark inside a commit does not identify that commit, so it is treated as past the rewind point. */
    private boolean isBeyond(Retained.Mark mark) {
        return mark.at().isAfter(point.commitTs()) || mark.nextOperations() > 0;
    }

    /** Deletes the holds caused by undone commits. Their versions are no longer due and may be the newest again. */
    private void rollBackHolds(byte[] namespace) {
        new TableWalk(store, store, ROWS_PER_UNIT).forEach(Table.META, HoldCodec.of(namespace), (row, unit) -> {
            if (HoldCodec.decode(namespace, row).cause().isAfter(point.commitTs())) {
                unit.delete(Table.META, row.key());
            }
        });
    }

    private Applied run(Applied now, JournalRecord last) {
        rollBackCommits();
        rollBackReplies();
        long refusals = Math.max(lastRefusal(), now.ledgerSweep().refusalsSwept());
        CommitTs swept = now.ledgerSweep().commitsSwept();
        Applied.LedgerSweep ledgerSweep = new Applied.LedgerSweep(
                refusals,
                now.ledgerSweep().refusalsSwept(),
                swept.isAfter(point.commitTs()) ? point.commitTs() : swept);
        Applied rewound =
                now.rolledBackTo(point, last.chainHash(), last.digest()).with(ledgerSweep);
        if (hasErased || now.featureLevel() >= FeatureLevel.ERASURE) {
            // Recomputes the trimmed digest: removed commits contributed to it through nonces or erased versions.
            StateDigest trimmed = last.digest().minus(sumOfVersions());
            rewound = rewound.with(new Applied.Trimming(now.trimming().namespaces(), trimmed));
        }
        rewound = vouchers.append(rewound);
        try (WriteUnit unit = new WriteUnit(store)) {
            TimelineChanges.rollBack(point.commitTs(), unit);
            Timelines.all(unit).stream()
                    .filter(timeline -> withInheritedExpiry.contains(timeline.timeline()))
                    .forEach(timeline -> InheritedDeadlines.schedule(timeline, point.commitTs(), unit));
            Quotas.forget(unit, unit);
            if (LogTimeResets.latestMillis(store) != 0) {
                // Keys renewed after the rewind point have their old deadlines back and must be renewed again.
                RenewedDeadlines.begin(unit);
            }
            unit.put(Table.META, AppliedCodec.key(), AppliedCodec.encode(rewound));
            store.write(unit);
        }
        store.flush();
        return rewound;
    }

    private void rollBackCommits() {
        byte[] first = KeyCodec.ofNumber(point.commitTs().value() + 1);
        byte @Nullable [] end = null;
        int commits;
        do {
            commits = 0;
            try (WriteUnit unit = new WriteUnit(store);
                    Cursor cursor = store.descending(Table.JOURNAL, KeyRange.between(first, end))) {
                for (; commits < COMMITS_PER_UNIT && cursor.advance(); commits++) {
                    end = cursor.key();
                    JournalRecord record = JournalRecord.of(new CommitTs(KeyCodec.number(end)), store);
                    vouchers.collect(record);
                    rollBack(record.commit(), unit);
                    unit.delete(Table.JOURNAL, end);
                }
                store.write(unit);
            }
        } while (commits == COMMITS_PER_UNIT);
    }

    private void rollBack(CommittedTransaction commit, WriteUnit unit) {
        commit.events().forEach(event -> KeyIndexer.remove(KeyCodec.ofKey(event.key()), unit));
        try (WriteUnit leftBehind = new WriteUnit(store)) {
            Projector.project(commit, leftBehind, StateDigest.EMPTY, ValueHome.VERSIONS);
            JournalIndex.index(commit, true, leftBehind);
            new KeyExpirations().keep(commit, leftBehind);
            unit.deleteRowsOf(leftBehind);
        }
        Parts.rollBack(commit, unit);
        for (KeyEvent event : commit.events()) {
            rollBackNames(event.key(), commit.commitTs(), unit);
            keepHead(KeyCodec.ofKey(event.key()), unit);
        }
        for (KeyEvent event : commit.events()) {
            keepDeadline(KeyCodec.ofKey(event.key()), unit);
            KeyIndexer.add(KeyCodec.ofKey(event.key()), unit);
            if (event instanceof KeyEvent.EntryDeleted deleted
                    && deleted.isExpiry()
                    && unit.get(Table.HEADS, KeyCodec.ofKey(event.key())) == null) {
                withInheritedExpiry.add(event.key().agent().timeline());
            }
            hasErased |= event instanceof KeyEvent.EntryErased;
        }
    }

    /** Deletes the name rows that a commit created. Projecting it again omits them, because they already exist. */
    private void rollBackNames(Key key, CommitTs at, WriteUnit unit) {
        rollBackIfSince(Table.KEYS, KeyCodec.ofKey(key), at, unit);
        rollBackIfSince(Table.AGENTS, KeyCodec.ofAgent(key.agent()), at, unit);
        rollBackIfSince(Table.NAMESPACES, KeyCodec.ofNamespace(key.agent()), at, unit);
    }

    private void rollBackIfSince(Table table, byte[] name, CommitTs at, WriteUnit unit) {
        byte[] since = store.get(table, name);
        if (since != null && KeyCodec.number(since) == at.value()) {
            unit.delete(table, name);
        }
    }

    /** Points the head at the newest remaining version. */
    private static void keepHead(byte[] key, WriteUnit unit) {
        Row newest = unit.first(Table.VERSIONS, KeyRange.ofPrefix(key));
        if (newest != null) {
            int journalValue = EntryCodec.decodeJournalValue(newest.value());
            unit.put(Table.HEADS, key, HeadCodec.encode(EntryCodec.decodeHead(newest), journalValue));
        }
    }

    /** Reschedules the expiry of the restored value; its deadline row was deleted if the deadline had passed. */
    private static void keepDeadline(byte[] key, WriteUnit unit) {
        byte[] row = unit.get(Table.HEADS, key);
        KeyHead head = row == null ? KeyHead.NEVER : HeadCodec.decode(row);
        if (head.hasValue() && head.expiresMillis() != 0) {
            unit.put(Table.DEADLINES, KeyCodec.ofDeadline(head.expiresMillis(), key), START);
        }
    }

    private void rollBackReplies() {
        TableWalk walk = new TableWalk(store, store, ROWS_PER_UNIT);
        walk.forEach(Table.LEDGER, KeyRange.all(), (row, unit) -> {
            if (isLater(LedgerCodec.decode(row.value()))) {
                unit.delete(Table.LEDGER, row.key());
            }
        });
        byte[] first = firstLaterRefusal();
        if (first != null) {
            // Also deletes all refusals with higher numbers. The numbers must have no gaps, and the timestamps cannot
            // order them because log time may have been set back.
            walk.forEach(Table.REFUSALS, KeyRange.between(first, null), (row, unit) -> {
                unit.delete(Table.REFUSALS, row.key());
                rollBackRefusal(KeyCodec.txnOfRefusal(row.value()), unit);
            });
        }
    }

    private boolean isLater(KeptReply kept) {
        return kept.reply() instanceof Reply.Committed committed
                ? committed.commitTs().isAfter(point.commitTs())
                : kept.keptWallMillis() > point.wallMillis();
    }

    private byte @Nullable [] firstLaterRefusal() {
        try (Cursor cursor = store.ascending(Table.REFUSALS, KeyRange.all())) {
            while (cursor.advance()) {
                if (KeyCodec.number(cursor.value()) > point.wallMillis()) {
                    return cursor.key();
                }
            }
        }
        return null;
    }

    /** Deletes a refusal from the ledger, unless its id was reused for a commit that stays. */
    private void rollBackRefusal(byte[] id, WriteUnit unit) {
        byte[] row = store.get(Table.LEDGER, id);
        if (row != null && !(LedgerCodec.decode(row).reply() instanceof Reply.Committed)) {
            unit.delete(Table.LEDGER, id);
        }
    }

    private long lastRefusal() {
        try (Cursor cursor = store.descending(Table.REFUSALS, KeyRange.all())) {
            return cursor.advance() ? KeyCodec.number(cursor.key()) : 0;
        }
    }

    private StateDigest sumOfVersions() {
        VersionCount count = new VersionCount(store, false);
        while (!count.isFinished()) {
            count.step(ROWS_PER_UNIT);
        }
        return count.digest();
    }
}
