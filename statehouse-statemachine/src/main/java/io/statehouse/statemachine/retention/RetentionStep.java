package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HoldCodec;
import io.statehouse.statemachine.codec.HoldCodec.Hold;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Retained.Mark;
import io.statehouse.statemachine.state.Retained.Pass;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One step of retention in one namespace, within a budget. It can end between any two versions and resume there.
 *
 * <p>A version that a timeline inherited is not erased for a commit after the fork. The step records a {@link Hold} and continues,
 * and erases the version after the timeline is deleted.
 */
final class RetentionStep {
    /** An erased version's key is in the heap about this many times until the entry is written. */
    private static final int KEY_COPIES = 4;

    private final byte[] namespace;
    private final long nowMillis;
    private final WriteUnit unit;
    private final Erasure erasure;
    private final Forks forks;
    private Retained retained;

    /** The commits that lost a version or superseded one, and so may now be hollowed. */
    private final Set<CommitTs> changed = new TreeSet<>();

    /** The floor that the latest erasures require. It is applied late because that may update a row for each fork. */
    private @Nullable CommitTs pendingFloor;

    RetentionStep(byte[] namespace, Retained retained, long logWallMillis, WriteUnit unit, Erasure erasure) {
        this.namespace = namespace;
        this.retained = retained;
        this.nowMillis = logWallMillis;
        this.unit = unit;
        this.erasure = erasure;
        this.forks = new Forks(namespace, unit);
    }

    /** Whether deleted timelines have left holds to be released. Without a policy nothing is erased, so they wait. */
    static boolean isReleaseDue(byte[] namespace, Retained retained, Rows rows) {
        return retained.policy().removesHistory() && rows.first(Table.META, HoldCodec.releases(namespace)) != null;
    }

    Retained retained() {
        return retained;
    }

    /** Advances the mark of a pass. */
    void advance(Pass pass, RetentionBudget budget) {
        Mark from = retained.mark(pass);
        if (!budget.canStart() || !retained.takes(pass, from.nextWallMillis(), nowMillis)) {
            return;
        }
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, NamespaceCommits.after(namespace, from.at()))) {
            boolean isComplete = true;
            while (isComplete && budget.canRead() && commits.advance()) {
                isComplete = process(pass, KeyCodec.commitTsOfListed(commits.key()), budget);
            }
        }
        finish(budget);
    }

    /** Erases versions that were held for deleted timelines. */
    void release(RetentionBudget budget) {
        while (budget.canStart() && isReleaseDue(namespace, retained, unit)) {
            Row release = Objects.requireNonNull(unit.first(Table.META, HoldCodec.releases(namespace)));
            CommitTs fork = HoldCodec.forkOfRelease(release.key());
            boolean isStillForked = forks.firstIn(fork, fork.next()) != null;
            if (isStillForked || release(fork, budget)) {
                unit.delete(Table.META, release.key());
            }
            budget.operations().spend(1);
        }
        finish(budget);
    }

    /** Returns whether the mark has passed the commit. */
    private boolean process(Pass pass, CommitTs at, RetentionBudget budget) {
        byte[] row = JournalCodec.rowOf(at, unit);
        budget.reads().spend(row.length);
        long recorded = JournalCodec.decodeWallMillis(row);
        long wallMillis = recorded > nowMillis ? LogTimeResets.wallMillis(at, nowMillis, unit) : recorded;
        Mark mark = retained.mark(pass);
        if (!retained.takes(pass, wallMillis, nowMillis)) {
            retained = retained.with(pass, mark.before(wallMillis));
            return false;
        }
        boolean erases = pass == Pass.CUT || retained.policy().keepVersions() > 0;
        List<CreatedVersion> versions = erases ? NamespaceCommits.versions(namespace, row) : List.of();
        for (int index = mark.nextOperations(); index < versions.size(); index++) {
            if (!budget.canOperate() || !eraseFor(pass, versions.get(index), at, budget)) {
                retained = retained.with(pass, mark.before(wallMillis).within(index));
                return false;
            }
            budget.operations().spend(1);
        }
        budget.operations().spend(1);
        retained = retained.with(pass, mark.next(at));
        return true;
    }

    /** Erases the versions that a new one superseded or put over the limit; returns false if the budget ran out. */
    private boolean eraseFor(Pass pass, CreatedVersion made, CommitTs at, RetentionBudget budget) {
        long keepVersions = pass == Pass.CUT ? 1 : retained.policy().keepVersions();
        if (made.version() <= keepVersions) {
            return true;
        }
        CommitTs oldest = keepVersions == 1 ? at : NamespaceCommits.oldestKept(made, keepVersions, at, unit);
        Row newest = oldest == null ? null : first(Erasure.olderThan(made.key(), oldest));
        if (oldest == null || newest == null) {
            return true;
        }
        // The pass has already erased or held the versions of earlier commits. Not searching for them avoids a scan
        // over their tombstones, of which a busy key has many.
        byte[] commit = KeyCodec.ofVersionsUpTo(KeyCodec.ofKey(made.key()), KeyCodec.commitTsOfVersion(newest.key()));
        return erase(new Hold(made.key(), oldest, at), newest, KeyRange.ofPrefix(commit), budget);
    }

    /** Returns whether no hold of the fork is left. */
    private boolean release(CommitTs fork, RetentionBudget budget) {
        KeyRange holds = HoldCodec.of(namespace, fork);
        Row row = unit.first(Table.META, holds);
        while (row != null) {
            Hold hold = HoldCodec.decode(namespace, row);
            KeyRange older = Erasure.olderThan(hold.key(), hold.before());
            if (!erase(hold, first(older), older, budget)) {
                return false;
            }
            unit.delete(Table.META, row.key());
            budget.operations().spend(1);
            if (!budget.canOperate()) {
                return false;
            }
            row = unit.first(Table.META, holds.startingAfter(row.key()));
        }
        return true;
    }

    /**
     * Erases the versions of a range from {@code newest} down to the first that a timeline reads.
     *
     * @return false if the budget ended first
     */
    private boolean erase(Hold due, @Nullable Row newest, KeyRange range, RetentionBudget budget) {
        for (Row row = newest; row != null; row = first(range.startingAfter(row.key()))) {
            CommitTs made = KeyCodec.commitTsOfVersion(row.key());
            CommitTs fork = forks.firstIn(made, due.cause());
            if (fork != null) {
                hold(fork, due);
                budget.values()
                        .spend((long) KEY_COPIES * row.key().length + Math.max(0, EntryCodec.decodeValueBytes(row)));
                return true;
            }
            if (!budget.values().hasRoom() || !reserveRewrite(made, budget)) {
                return false;
            }
            budget.values().spend((long) KEY_COPIES * row.key().length + erasure.erase(due.key(), row));
            requireFloor(due.before(), budget);
            changed.add(made);
            changed.add(due.before());
        }
        return true;
    }

    private boolean reserveRewrite(CommitTs made, RetentionBudget budget) {
        if (erasure.rewrites(made)) {
            return true;
        }
        if (!budget.rewrites().hasRoom()) {
            return false;
        }
        budget.rewrites().spend(JournalCodec.rowOf(made, unit).length);
        return true;
    }

    private void hold(CommitTs fork, Hold hold) {
        byte[] key = HoldCodec.key(fork, hold.key());
        byte[] known = unit.get(Table.META, key);
        if (known == null
                || hold.before()
                        .isAfter(
                                HoldCodec.decode(namespace, new Row(key, known)).before())) {
            unit.put(Table.META, key, HoldCodec.encode(hold));
        }
    }

    private void requireFloor(CommitTs floor, RetentionBudget budget) {
        if (pendingFloor != null && forks.separate(pendingFloor, floor)) {
            applyFloor(budget);
        }
        if (pendingFloor == null || floor.isAfter(pendingFloor)) {
            pendingFloor = floor;
        }
    }

    private void finish(RetentionBudget budget) {
        applyFloor(budget);
        HorizonMark.revisit(namespace, changed, unit);
        changed.clear();
    }

    private void applyFloor(RetentionBudget budget) {
        CommitTs floor = pendingFloor;
        if (floor != null) {
            budget.operations().spend(forks.follow(retained.floor(), floor));
            retained = retained.from(floor);
            pendingFloor = null;
        }
    }

    /** Uses a cursor, which stops at the end of the range; {@link WriteUnit#first} would seek on through tombstones. */
    private @Nullable Row first(KeyRange versions) {
        try (Cursor cursor = unit.ascending(Table.VERSIONS, versions)) {
            return cursor.advance() ? new Row(cursor.key(), cursor.value()) : null;
        }
    }
}
