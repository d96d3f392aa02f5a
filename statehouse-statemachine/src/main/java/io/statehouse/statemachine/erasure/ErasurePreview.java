package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.HeadCache;
import io.statehouse.statemachine.view.PendingHeads;
import io.statehouse.statemachine.view.Timelines;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * An estimate of what an erasure would remove.
 *
 * @param versions the values in the scope, including those that retention has removed and that still have a commitment
 * @param legacyCommits commits from before feature level 11, whose hashes can still confirm a guess
 * @param timelines timelines other than main with data in the scope, including deleted ones
 * @param readers the first commits of other agents that recorded a read of the data; they may hold copies
 * @param isComplete false if counting stopped at its limit, so that the numbers are lower bounds
 */
public record ErasurePreview(
        long versions, long commits, long legacyCommits, int timelines, List<CommitTs> readers, boolean isComplete) {
    private static final int OPERATIONS_MAX = 200_000;
    private static final long BYTES_MAX = 128L << 20;
    private static final int READERS_MAX = 100;

    public ErasurePreview {
        readers = List.copyOf(readers);
    }

    /** Counts the data in a scope through a commit, with bounded work. */
    public static ErasurePreview of(ErasureScope scope, CommitTs last, Rows rows) {
        return new Count(Eraser.resolve(scope, new PendingHeads(rows, new HeadCache(), FeatureLevel.LATEST)), rows)
                .through(last);
    }

    private static final class Count {
        private final ErasureScope scope;
        private final Rows rows;
        private final ErasureBudget budget = new ErasureBudget(Allowance.of(OPERATIONS_MAX), Allowance.of(BYTES_MAX));
        private final Set<CommitTs> commits = new HashSet<>();
        private final Set<TimelineId> timelines = new HashSet<>();
        private final Set<CommitTs> readers = new TreeSet<>();
        private long versions;
        private long legacyCommits;

        Count(ErasureScope scope, Rows rows) {
            this.scope = scope;
            this.rows = rows;
        }

        ErasurePreview through(CommitTs last) {
            int lastTimeline = Timelines.lastNumber(rows);
            List<String> agents = scope.agents();
            for (int timeline = 0; timeline <= lastTimeline && budget.hasRoom(); timeline++) {
                for (String agent : agents) {
                    Lane lane = Lane.of(scope, timeline, agent, rows, budget);
                    budget.operations().spend(1);
                    CommitTs at = lane.next(CommitTs.ZERO, last, rows);
                    while (at != null && budget.hasRoom()) {
                        count(at, lane);
                        at = lane.next(at, last, rows);
                    }
                }
            }
            timelines.remove(TimelineId.MAIN);
            List<CommitTs> others = readers.stream()
                    .filter(reader -> !commits.contains(reader))
                    .limit(READERS_MAX)
                    .toList();
            return new ErasurePreview(
                    versions, commits.size(), legacyCommits, timelines.size(), others, budget.hasRoom());
        }

        private void count(CommitTs at, Lane lane) {
            JournalRecord record = JournalRecord.of(at, rows);
            budget.spend(record);
            List<Integer> covered = lane.covered(record.commit(), scope);
            if (!covered.isEmpty()) {
                versions += covered.stream().filter(record::hasCommitment).count();
                legacyCommits += commits.add(at) && record.isLegacy() ? 1 : 0;
                timelines.add(lane.agent().timeline());
                covered.forEach(position -> addReaders(record.commit().events().get(position)));
            }
        }

        private void addReaders(KeyEvent event) {
            byte[] version = KeyCodec.ofReaders(KeyCodec.ofKey(event.key()), event.version());
            try (Cursor cursor = rows.ascending(Table.READERS, KeyRange.ofPrefix(version))) {
                while (budget.hasRoom() && cursor.advance()) {
                    budget.operations().spend(1);
                    readers.add(KeyCodec.commitTsOfListed(cursor.key()));
                }
            }
        }
    }
}
