package io.statehouse.raft.backup;

import io.statehouse.raft.archive.BadObjectException;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.LogName;
import io.statehouse.raft.archive.LogObject;
import io.statehouse.raft.archive.StateHashes;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Applies archived log objects to a state. It checks that no entry is skipped, that overlapping objects agree, and that the state
 * after each object has the hashes that the leader had.
 */
final class LogReplay {
    /** Objects overlap by what a deposed leader uploaded, which is far less. */
    private static final int CHECKSUMS_KEPT = 1 << 17;

    private final ClusterArchive archive;
    private final StateMachine state;
    private final RestoreProgress progress;
    private final long startIndex;

    /** The checksums of the latest applied entries, by index modulo the length. */
    private final int[] checksums = new int[CHECKSUMS_KEPT];

    /**
     * Where a replay stops: after an index, after the entry that makes a commit, or before the first entry that is later than a time.
     *
     * @param untimedIndex entries up to this index are applied whatever their time
     */
    record Limit(long index, long commit, long wallMillis, long untimedIndex) {
        static final Limit NONE = atIndex(Long.MAX_VALUE);

        static Limit atIndex(long index) {
            return new Limit(index, Long.MAX_VALUE, Long.MAX_VALUE, -1);
        }

        static Limit atCommit(CommitTs commit) {
            return new Limit(Long.MAX_VALUE, commit.value(), Long.MAX_VALUE, -1);
        }

        static Limit atTime(long wallMillis, long untimedIndex) {
            return new Limit(Long.MAX_VALUE, Long.MAX_VALUE, wallMillis, untimedIndex);
        }

        private boolean isReached(Applied state) {
            return state.position().index() >= index || state.commitTs().value() >= commit;
        }

        private boolean excludes(LogPosition position, LoggedBatch batch) {
            return position.index() > untimedIndex && batch.stamp().proposedWallMillis() > wallMillis;
        }
    }

    /** Thrown when the replayed state differs from the cluster's. The state must not be used. */
    static final class DivergedException extends IOException {
        DivergedException(String message) {
            super(message);
        }
    }

    LogReplay(ClusterArchive archive, StateMachine state, RestoreProgress progress) {
        this.archive = archive;
        this.state = state;
        this.progress = progress;
        this.startIndex = state.applied().index();
    }

    /** Returns true if the replay stopped at the limit, and false if the objects ended before it. */
    boolean run(List<ClusterArchive.ListedLog> objects, Limit limit) throws IOException {
        try (var downloads =
                new Prefetch<>(objects, ClusterArchive.ListedLog::bytes, object -> archive.download(object.name()))) {
            for (ClusterArchive.ListedLog listed : objects) {
                if (limit.isReached(state.progress())) {
                    return true;
                }
                LogObject object = archive.decode(listed.name(), downloads.next());
                for (LogObject.Entry entry : object.entries()) {
                    if (limit.isReached(state.progress()) || !apply(listed.name(), entry, limit)) {
                        return true;
                    }
                }
                requireHashes(listed.name(), object.hashes());
                progress.update(() -> "Applied the log up to " + RestoreProgress.describe(state.progress()));
            }
        }
        return limit.isReached(state.progress());
    }

    /** Returns false if the entry is beyond the limit. */
    private boolean apply(LogName name, LogObject.Entry entry, Limit limit) throws IOException {
        long index = entry.position().index();
        long applied = state.applied().index();
        int slot = (int) (index % CHECKSUMS_KEPT);
        if (index <= applied) {
            if (index > startIndex && index > applied - CHECKSUMS_KEPT && checksums[slot] != checksum(entry)) {
                throw new DivergedException("the archive object " + archive.fullName(name)
                        + " and an earlier one differ in log entry " + index);
            }
            return true;
        }
        if (index != applied + 1) {
            throw new BadObjectException(archive.fullName(name), "does not continue log entry " + applied);
        }
        if (entry.batch().hasRemaining()) {
            LoggedBatch batch = LogCodec.decode(entry.batch().asReadOnlyBuffer());
            if (limit.excludes(entry.position(), batch)) {
                return false;
            }
            var _ = state.execute(entry.position(), batch);
        } else {
            state.skip(entry.position());
        }
        checksums[slot] = checksum(entry);
        return true;
    }

    private static int checksum(LogObject.Entry entry) {
        var crc = new CRC32C();
        crc.update(entry.batch().duplicate());
        return (int) crc.getValue() ^ Long.hashCode(entry.position().term());
    }

    private void requireHashes(LogName name, @Nullable StateHashes expected) throws DivergedException {
        StateHashes actual = StateHashes.of(state.progress());
        if (expected != null && state.applied().index() == name.last() && !actual.equals(expected)) {
            throw new DivergedException("the archive object " + archive.fullName(name) + " ends with " + expected
                    + ", but applying it gives " + actual);
        }
    }
}
