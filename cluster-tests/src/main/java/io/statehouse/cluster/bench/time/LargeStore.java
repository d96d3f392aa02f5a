package io.statehouse.cluster.bench.time;

import io.statehouse.cluster.Io;
import io.statehouse.cluster.Shell;
import io.statehouse.cluster.bench.core.LoggedPuts;
import io.statehouse.proto.file.BackupNames;
import io.statehouse.raft.backup.Restore;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Creates a backup with many events quickly, by applying a synthetic log directly to a store and writing that store as
 * a backup.
 */
final class LargeStore {
    private static final int BATCH = 512;
    private static final Duration SEALING_MAX = Duration.ofHours(1);
    private static final long EVENTS_PER_WORD = 1_000_000;

    private final StoreContents contents;
    private final SplittableRandom random = new SplittableRandom(1);
    private final LoggedPuts puts = new LoggedPuts(random);
    // Chosen so that the log ends at about the current time, and the restored node's clock is not behind it.
    private final long firstMillis;

    private LargeStore(StoreContents contents) {
        this.contents = contents;
        this.firstMillis = System.currentTimeMillis() - contents.events() / BATCH - 1;
    }

    /** Creates the backup unless it exists. An existing one is complete, because it gets its final name last. */
    static void make(Path backup, StoreContents contents, Consumer<String> progress) {
        if (Files.isDirectory(backup)) {
            progress.accept("the store is there already: " + backup);
            return;
        }
        Path database = backup.resolveSibling(backup.getFileName() + ".database");
        Path unfinished = backup.resolveSibling(backup.getFileName() + ".unfinished");
        Shell.delete(database);
        Shell.delete(unfinished);
        RocksStore store = RocksStore.open(database);
        try (StateMachine state = StateMachine.open(store, Limits.DEFAULT)) {
            new LargeStore(contents).execute(state, progress);
            state.makeDurable();
            // A node merges small files as it runs. Without this, the restored node would do so during the measurement.
            boolean unused = store.compactor().runRound();
            state.checkpoint(unfinished);
        }
        Shell.delete(database);
        Io.write(() -> {
            seal(unfinished, contents.events());
            Files.move(unfinished, backup);
        });
    }

    /** Restores the backup into a node's data directory. */
    static void restore(Path backup, Path dataDirectory, String nodeId, StoreContents contents) {
        Restore.Restored restored = Restore.run(backup, dataDirectory, nodeId);
        if (restored.at().value() != contents.events()) {
            throw new IllegalStateException("a store of " + restored.at() + " commits, not " + contents.events());
        }
    }

    private void execute(StateMachine state, Consumer<String> progress) {
        long index = 0;
        for (long event = 0; event < contents.events(); event += BATCH) {
            int count = (int) Math.min(BATCH, contents.events() - event);
            state.execute(new LogPosition(1, ++index), batch(event, count));
            if (event / EVENTS_PER_WORD != (event + count) / EVENTS_PER_WORD) {
                progress.accept((event + count) / EVENTS_PER_WORD + " million events made");
            }
        }
    }

    private LoggedBatch batch(long first, int count) {
        List<KeyOperation.Put> operations = LongStream.range(first, first + count)
                .mapToObj(event -> new KeyOperation.Put(contents.key(event), contents.value(random)))
                .toList();
        return puts.batch(firstMillis + first / BATCH, first, operations);
    }

    /** Writes the description and checksums that turn a directory of files into a backup. */
    private static void seal(Path backup, long commitTs) throws IOException {
        String about = "format=1\ncluster=" + new UUID(0, 1) + "\ncommit_ts=" + commitTs + "\n";
        Files.writeString(backup.resolve(BackupNames.ABOUT), about);
        var sha256 = new ProcessBuilder("sh", "-c", "sha256sum *").directory(backup.toFile());
        Files.writeString(backup.resolve(BackupNames.SUMS), Shell.run(sha256, SEALING_MAX));
    }
}
