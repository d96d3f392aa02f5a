package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.codec.TimelineCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Retained.Mark;
import io.statehouse.statemachine.state.Retained.Pass;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import org.jspecify.annotations.Nullable;

/**
 * A retention step below feature level 10: it processes whole commits, whatever their size, and stops at the oldest fork.
 *
 * <p>Do not change what it does. Logs of earlier releases must give the same state.
 */
final class LegacyRetentionStep {
    private final long nowMillis;
    private final WriteUnit unit;
    private final Erasure erasure;

    LegacyRetentionStep(long logWallMillis, WriteUnit unit, Erasure erasure) {
        this.nowMillis = logWallMillis;
        this.unit = unit;
        this.erasure = erasure;
    }

    /** Returns the oldest fork of a namespace, which the marks do not pass; null if there is none. */
    static @Nullable CommitTs pinOf(Rows rows, byte[] namespace) {
        Row fork = rows.first(Table.META, TimelineCodec.forks(namespace));
        return fork == null ? null : TimelineCodec.commitOfFork(fork.key());
    }

    /** Advances both marks of a namespace, and returns the number of operations processed. */
    int advance(byte[] namespace, Retained retained, int operationsMax) {
        Steps steps = new Steps(retained, pinOf(unit, namespace));
        advance(namespace, Pass.LOOK, steps, operationsMax);
        advance(namespace, Pass.CUT, steps, operationsMax);
        if (!steps.now.equals(retained)) {
            unit.put(Table.RETENTION, namespace, RetentionCodec.encode(steps.now));
        }
        return steps.operations;
    }

    private void advance(byte[] namespace, Pass pass, Steps steps, int operationsMax) {
        Mark from = steps.now.mark(pass);
        if (steps.isAtPin(from) || !steps.now.takes(pass, from.nextWallMillis(), nowMillis)) {
            return;
        }
        try (Cursor commits = unit.ascending(Table.NAMESPACE_EVENTS, NamespaceCommits.after(namespace, from.at()))) {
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
                    eraseFor(namespace, pass, at, steps);
                }
            }
        }
    }

    /** For each key of a commit, erases the versions that it superseded or that exceed the number to keep. */
    private void eraseFor(byte[] namespace, Pass pass, CommitTs at, Steps steps) {
        for (CreatedVersion made : NamespaceCommits.versions(namespace, JournalCodec.rowOf(at, unit))) {
            steps.operations++;
            long keepVersions = steps.now.policy().keepVersions();
            CommitTs oldest = pass == Pass.CUT ? at : NamespaceCommits.oldestKept(made, keepVersions, at, unit);
            if (oldest != null && made.version() > 1 && erasure.eraseOlder(made.key(), oldest)) {
                steps.now = steps.now.from(oldest);
            }
        }
        erasure.finish();
    }

    /** The progress of one namespace. */
    private static final class Steps {
        private final @Nullable CommitTs pin;
        private Retained now;
        private int operations;

        Steps(Retained now, @Nullable CommitTs pin) {
            this.now = now;
            this.pin = pin;
        }

        /** Whether a mark has reached the oldest fork. */
        boolean isAtPin(Mark mark) {
            return pin != null && !pin.isAfter(mark.at());
        }
    }
}
