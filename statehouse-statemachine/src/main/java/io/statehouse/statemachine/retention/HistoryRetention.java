package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.MadeVersion;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Retained.Mark;
import io.statehouse.statemachine.state.Retained.Pass;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Floors;
import io.statehouse.statemachine.view.KeyVersions;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets go of the past of namespaces by their policies, and raises their floors with it.
 *
 * <p>Two marks go along the commits of a namespace that are older than the grace, a bounded way each time. Where the first one comes, commits are counted
 * and versions beyond so many of a key go. The second one follows it up to what age and count let go: there goes what the
 * commit has superseded. Either way only versions go that a later commit has superseded, and the floor is that commit. So
 * whatever is asked as of the floor or later finds all that it ever found.
 */
public final class HistoryRetention {
    /** Bounds the work beside a commit: one more commit than it has made is worked off at least, so a backlog shrinks. */
    private static final int OPERATIONS_PER_COMMIT_MAX = 64;

    private static final int OPERATIONS_BY_TICK_MAX = 1_000;

    /** Of versions that are gone: how many give their parts back beside a commit, and in a tick. */
    private static final int RELEASED_PER_COMMIT_MAX = 1;

    private static final int RELEASED_BY_TICK_MAX = 8;

    /** One namespace gets at most this part of what a tick has left, so that a long backlog does not starve the others. */
    private static final int SHARES_OF_A_TICK = 2;

    private final long nowMillis;
    private final WriteUnit unit;
    private final Erasure erasure;
    private final Trimming before;

    /** @param logWallMillis by which the age of commits is judged */
    public HistoryRetention(Trimming before, long logWallMillis, WriteUnit unit) {
        this.nowMillis = logWallMillis;
        this.unit = unit;
        this.erasure = new Erasure(unit, before.trimmed(), logWallMillis);
        this.before = before;
    }

    /** Puts a policy in force unless that would make too many namespaces. What it lets go, goes later. */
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

    /** Works off a little of the namespaces that a commit has written to. */
    public Trimming follow(CommittedTransaction commit) {
        Set<Space> spaces = new LinkedHashSet<>();
        for (KeyEvent event : commit.events()) {
            spaces.add(new Space(
                    event.key().agent().timeline(), event.key().agent().namespace()));
        }
        for (Space space : spaces) {
            byte[] namespace = KeyCodec.ofNamespace(space.timeline(), space.namespace());
            byte[] row = unit.get(Table.RETENTION, namespace);
            if (row != null) {
                goOn(namespace, RetentionCodec.decode(row), Math.max(1, OPERATIONS_PER_COMMIT_MAX / spaces.size()));
            }
        }
        Parts.dropReleased(nowMillis, RELEASED_PER_COMMIT_MAX, unit);
        return after();
    }

    private record Space(TimelineId timeline, String namespace) {}

    /** Works off some of every namespace. */
    public Trimming tick() {
        int left = OPERATIONS_BY_TICK_MAX;
        for (Row row : unit.all(Table.RETENTION, KeyRange.all())) {
            left -= goOn(row.key(), RetentionCodec.decode(row.value()), Math.max(1, left / SHARES_OF_A_TICK));
        }
        Parts.dropReleased(nowMillis, RELEASED_BY_TICK_MAX, unit);
        return after();
    }

    /** Whether there is something to work off at a moment of log time. */
    public static boolean isDue(Rows rows, long logWallMillis) {
        for (Row row : rows.all(Table.RETENTION, KeyRange.all())) {
            Retained retained = RetentionCodec.decode(row.value());
            boolean isLookDue = retained.policy().isCounting()
                    && retained.takes(
                            Pass.LOOK, nextWallMillis(rows, row.key(), retained.seen(), logWallMillis), logWallMillis);
            long nextCut = nextWallMillis(rows, row.key(), retained.cut(), logWallMillis);
            if (isLookDue || (nextCut != Long.MAX_VALUE && retained.takes(Pass.CUT, nextCut, logWallMillis))) {
                return true;
            }
        }
        return false;
    }

    /** Wall time of the commit after a mark; the end of time when there is none. */
    private static long nextWallMillis(Rows rows, byte[] namespace, Mark mark, long logWallMillis) {
        CommitTs pin = pinOf(rows, namespace);
        if (mark.nextWallMillis() != 0 && pin == null) {
            return mark.nextWallMillis();
        }
        Row next = rows.first(Table.NAMESPACE_EVENTS, after(namespace, mark.at()));
        if (next == null || isPinned(KeyCodec.commitTsOfListed(next.key()), pin)) {
            return Long.MAX_VALUE;
        }
        return mark.nextWallMillis() != 0
                ? mark.nextWallMillis()
                : LogTimeResets.wallMillis(KeyCodec.commitTsOfListed(next.key()), logWallMillis, rows);
    }

    /**
     * Up to where the marks of a namespace may go: to the oldest commit as of which a timeline that was made from it still reads it. Null
     * when there is none.
     */
    private static @Nullable CommitTs pinOf(Rows rows, byte[] namespace) {
        Row fork = rows.first(Table.META, TimelineCodec.forks(namespace));
        return fork == null ? null : TimelineCodec.commitOfFork(fork.key());
    }

    private static boolean isPinned(CommitTs at, @Nullable CommitTs pin) {
        return pin != null && at.isAfter(pin);
    }

    private static KeyRange after(byte[] namespace, CommitTs at) {
        return KeyRange.ofPrefix(namespace).startingAt(KeyCodec.ofListed(namespace, at.next()));
    }

    private Trimming after() {
        return new Trimming(before.namespaces(), erasure.finish());
    }

    /** Moves both marks of a namespace on; returns about how many operations that took. */
    private int goOn(byte[] namespace, Retained retained, int operationsMax) {
        Steps steps = new Steps(retained, pinOf(unit, namespace));
        goOn(namespace, Pass.LOOK, steps, operationsMax);
        goOn(namespace, Pass.CUT, steps, operationsMax);
        if (!steps.now.equals(retained)) {
            unit.put(Table.RETENTION, namespace, RetentionCodec.encode(steps.now));
        }
        return steps.operations;
    }

    private void goOn(byte[] namespace, Pass pass, Steps steps, int operationsMax) {
        Mark from = steps.now.mark(pass);
        if (steps.isAtPin(from) || !steps.now.takes(pass, from.nextWallMillis(), nowMillis)) {
            return;
        }
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, after(namespace, from.at()))) {
            for (int bound = steps.operations + operationsMax; steps.operations < bound && commits.advance(); ) {
                CommitTs at = KeyCodec.commitTsOfListed(commits.key());
                Mark mark = steps.now.mark(pass);
                CommitTs pin = steps.pin;
                if (pin != null && at.isAfter(pin)) {
                    steps.now = steps.now.with(pass, mark.upTo(pin));
                    return;
                }
                long wallMillis = LogTimeResets.wallMillis(at, nowMillis, unit);
                if (!steps.now.takes(pass, wallMillis, nowMillis)) {
                    steps.now = steps.now.with(pass, mark.before(wallMillis));
                    return;
                }
                steps.now = steps.now.with(pass, mark.next(at));
                steps.operations++;
                if (pass == Pass.CUT || steps.now.policy().keepVersions() > 0) {
                    letGo(namespace, pass, at, steps);
                }
            }
        }
    }

    /** Of each key that a commit wrote, versions go that it has superseded, or that have more newer ones than are kept. */
    private void letGo(byte[] namespace, Pass pass, CommitTs at, Steps steps) {
        for (MadeVersion made : versions(namespace, at)) {
            steps.operations++;
            long keepVersions = steps.now.policy().keepVersions();
            CommitTs oldest = pass == Pass.CUT ? at : oldestKept(made, keepVersions, at);
            if (oldest != null && made.version() > 1 && erasure.takeOlder(made.key(), oldest)) {
                steps.now = steps.now.from(oldest);
            }
        }
        erasure.finish();
    }

    /** The commit that made the oldest version of a key that is kept; null when the key has no older ones. */
    private @Nullable CommitTs oldestKept(MadeVersion made, long keepVersions, CommitTs at) {
        long oldest = made.version() - keepVersions + 1;
        if (oldest <= 1) {
            return null;
        }
        try (KeyVersions versions = new KeyVersions(unit, at)) {
            Row row = versions.ofVersion(KeyCodec.ofKey(made.key()), oldest);
            return row == null ? null : KeyCodec.commitTsOfVersion(row.key());
        }
    }

    /** What a commit has made of the namespace's keys; it may have written to others too. */
    private List<MadeVersion> versions(byte[] namespace, CommitTs at) {
        return JournalCodec.decodeVersions(JournalCodec.rowOf(at, unit)).stream()
                .filter(made ->
                        Arrays.equals(namespace, KeyCodec.ofNamespace(made.key().agent())))
                .toList();
    }

    /** How far one namespace has come. */
    private static final class Steps {
        private final @Nullable CommitTs pin;
        private Retained now;
        private int operations;

        Steps(Retained now, @Nullable CommitTs pin) {
            this.now = now;
            this.pin = pin;
        }

        /** Whether a timeline needs all that follows a mark: then nothing is read to find that out beside each commit. */
        boolean isAtPin(Mark mark) {
            return pin != null && !pin.isAfter(mark.at());
        }
    }
}
