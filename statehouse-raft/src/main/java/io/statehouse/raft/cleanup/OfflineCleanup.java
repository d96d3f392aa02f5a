package io.statehouse.raft.cleanup;

import io.statehouse.raft.disk.CleanMark;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Scrub;
import java.io.IOException;
import java.nio.file.Path;

/** Removes the data of finished erasures from a closed database that belongs to no member, such as a standby's. */
public final class OfflineCleanup {
    private OfflineCleanup() {}

    /** Cleans the current database and records its {@link CleanMark}. Returns false if the disk has no room for the compaction. */
    public static boolean run(SnapshotDirectory directory) throws IOException {
        Path database = directory.requireCurrent();
        CleanMark mark;
        Scrub scrub;
        try (StateMachine state = StateMachine.open(RocksStore.open(database), Limits.DEFAULT)) {
            mark = new CleanMark(state.erasures().lastFinished(), state.logWallMillis());
            CleanMark before = directory.cleanMark();
            scrub = state.scrub(CleanupScope.after(before.through(), before, state.erasures()));
            if (!scrub.hasRoom() || !scrub.compact()) {
                return false;
            }
        }
        scrub.deleteInfoLogs();
        // Opening writes a new MANIFEST, and deletes the files that the compaction replaced.
        RocksStore.open(database).close();
        directory.recordClean(database, mark);
        return true;
    }
}
