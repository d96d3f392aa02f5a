package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Retained.Mark;
import io.statehouse.statemachine.state.Retained.Pass;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Floors;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Erases the history of namespaces according to their policies, in steps triggered by commits and by ticks.
 *
 * <p>Two marks walk the commits of a namespace that are older than the grace period. The first counts commits and
 * erases the versions that exceed the number to keep. The second follows as far as age and count allow, and erases what
 * each commit superseded. Only superseded versions are erased, and the floor rises to the superseding commit, so reads
 * at or after the floor miss nothing.
 */
public final class HistoryRetention {
    /** The budget of each pass per commit. A multiple of the commit's own size is added so that a backlog shrinks. */
    private static final int OPERATIONS_PER_COMMIT = 64;

    private static final long BYTES_PER_COMMIT = 256 << 10;
    private static final int TIMES_COMMIT_SIZE = 2;

    /** A commit's step that needs more journal bytes delays its caller too long; ticks continue from there. */
    private static final long JOURNAL_BYTES_PER_COMMIT_MAX = 16L << 20;

    private static final int OPERATIONS_BY_TICK_MAX = 4_000;
    private static final int LEGACY_OPERATIONS_BY_TICK_MAX = 1_000;

    /** Spreads the times of ticks, which are nearly periodic. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final long nowMillis;
    private final boolean isBounded;
    private final WriteUnit unit;
    private final Erasure erasure;
    private final RetentionBudget entry;

    /**
     * Creates the retention steps for one command.
     *
     * @param entry the budget of the log entry; not used below feature level 10
     */
    public HistoryRetention(Applied applied, WriteUnit unit, Erasure erasure, RetentionBudget entry) {
        this.nowMillis = applied.logWallMillis();
        this.isBounded = applied.featureLevel() >= FeatureLevel.BOUNDED_STEPS;
        this.unit = unit;
        this.erasure = erasure;
        this.entry = entry;
    }

    /** Sets a policy unless too many namespaces would have one. Later steps do the erasing. */
    public static Trimming set(SetRetention set, Trimming before, WriteUnit unit) {
        byte[] namespace = KeyCodec.ofNamespace(TimelineId.MAIN, set.namespace());
        boolean isNew = unit.get(Table.RETENTION, namespace) == null;
        Trimming after = isNew ? new Trimming(before.namespaces() + 1, before.trimmed()) : before;
        if (after.namespaces() <= Limits.RETENTION_NAMESPACES_MAX) {
            Retained retained =
                    Floors.find(unit, TimelineId.MAIN, set.namespace()).under(set.policy());
            unit.put(Table.RETENTION, namespace, RetentionCodec.encode(retained));
        }
        return after;
    }

    /** Returns whether a tick would find work at a log time. */
    public static boolean isDue(Rows rows, int featureLevel, long logWallMillis) {
        for (Row row : rows.all(Table.RETENTION, KeyRange.all())) {
            byte[] namespace = row.key();
            Retained retained = RetentionCodec.decode(row.value());
            CommitTs pin =
                    featureLevel >= FeatureLevel.BOUNDED_STEPS ? null : LegacyRetentionStep.pinOf(rows, namespace);
            boolean isCheckDue = retained.policy().isCounting()
                    && retained.takes(
                            Pass.LOOK,
                            nextWallMillis(rows, namespace, retained.seen(), pin, logWallMillis),
                            logWallMillis);
            long nextCut = nextWallMillis(rows, namespace, retained.cut(), pin, logWallMillis);
            boolean isCutDue = nextCut != Long.MAX_VALUE && retained.takes(Pass.CUT, nextCut, logWallMillis);
            if (isCheckDue || isCutDue || RetentionStep.isReleaseDue(namespace, retained, rows)) {
                return true;
            }
        }
        return false;
    }

    /** Takes a small step in each namespace that a commit wrote to. */
    public Trimming follow(CommittedTransaction commit) {
        Set<Space> spaces = new LinkedHashSet<>();
        long bytes = 0;
        for (KeyEvent event : commit.events()) {
            spaces.add(new Space(
                    event.key().agent().timeline(), event.key().agent().namespace()));
            bytes += event instanceof KeyEvent.EntryPut put ? put.value().length() : 0;
        }
        long operations = OPERATIONS_PER_COMMIT
                + (long) TIMES_COMMIT_SIZE * commit.events().size();
        for (Space space : spaces) {
            byte[] namespace = KeyCodec.ofNamespace(space.timeline(), space.namespace());
            byte[] row = unit.get(Table.RETENTION, namespace);
            if (row != null && isBounded) {
                follow(
                        namespace,
                        RetentionCodec.decode(row),
                        Math.max(1, operations / spaces.size()),
                        BYTES_PER_COMMIT + TIMES_COMMIT_SIZE * bytes);
            } else if (row != null) {
                int _ = legacy().advance(
                                namespace,
                                RetentionCodec.decode(row),
                                Math.max(1, OPERATIONS_PER_COMMIT / spaces.size()));
            }
        }
        return erasure.finish();
    }

    /** Takes a step in every namespace. Each gets half of the remaining budget, so a long backlog starves no other. */
    public Trimming tick() {
        List<Row> namespaces = unit.all(Table.RETENTION, KeyRange.all());
        if (isBounded) {
            rotate(namespaces, nowMillis);
            RetentionBudget tick = entry.share(OPERATIONS_BY_TICK_MAX);
            namespaces.forEach(row -> tick(row.key(), RetentionCodec.decode(row.value()), tick));
        } else {
            int left = LEGACY_OPERATIONS_BY_TICK_MAX;
            for (Row row : namespaces) {
                left -= legacy().advance(row.key(), RetentionCodec.decode(row.value()), Math.max(1, left / 2));
            }
        }
        return erasure.finish();
    }

    /** One large row can use up the budget, so the namespaces take turns at being first. */
    static void rotate(List<Row> namespaces, long nowMillis) {
        Collections.rotate(namespaces, Long.hashCode(nowMillis * GOLDEN_RATIO));
    }

    private record Space(TimelineId timeline, String namespace) {}

    private void follow(byte[] namespace, Retained before, long operations, long bytes) {
        if (before.awaitsTick()) {
            return;
        }
        RetentionStep step = new RetentionStep(namespace, before, nowMillis, unit, erasure);
        boolean isHeavy = false;
        for (Pass pass : Pass.values()) {
            RetentionBudget budget = entry.share(operations, bytes);
            step.advance(pass, budget);
            isHeavy |= budget.journalBytes() > JOURNAL_BYTES_PER_COMMIT_MAX;
        }
        store(namespace, before, step.retained().awaitingTick(isHeavy));
    }

    private void tick(byte[] namespace, Retained before, RetentionBudget tick) {
        RetentionStep step = new RetentionStep(namespace, before, nowMillis, unit, erasure);
        step.release(tick.half());
        for (Pass pass : Pass.values()) {
            step.advance(pass, tick.half());
        }
        store(namespace, before, step.retained().awaitingTick(false));
    }

    private void store(byte[] namespace, Retained before, Retained after) {
        if (!after.equals(before)) {
            unit.put(Table.RETENTION, namespace, RetentionCodec.encode(after));
        }
    }

    private LegacyRetentionStep legacy() {
        return new LegacyRetentionStep(nowMillis, unit, erasure);
    }

    /** Returns the wall time of the commit after a mark; {@link Long#MAX_VALUE} if there is none up to the pin. */
    private static long nextWallMillis(
            Rows rows, byte[] namespace, Mark mark, @Nullable CommitTs pin, long logWallMillis) {
        if (mark.nextWallMillis() != 0 && pin == null) {
            return mark.nextWallMillis();
        }
        Row row = rows.first(Table.NAMESPACE_EVENTS, NamespaceCommits.after(namespace, mark.at()));
        CommitTs next = row == null ? null : KeyCodec.commitTsOfListed(row.key());
        if (next == null || (pin != null && next.isAfter(pin))) {
            return Long.MAX_VALUE;
        }
        return mark.nextWallMillis() != 0 ? mark.nextWallMillis() : LogTimeResets.wallMillis(next, logWallMillis, rows);
    }
}
