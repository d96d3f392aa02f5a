package io.statehouse.cluster.bench.core;

import io.statehouse.cluster.Io;
import io.statehouse.cluster.Shell;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The storage engine under the state machine. */
public enum Engine {
    MEMORY,
    ROCKS;

    private static final Duration COPY_MAX = Duration.ofMinutes(10);

    /** Opens an empty state, in a new temporary directory if the engine uses files. */
    StateMachine open() {
        var store = switch (this) {
            case MEMORY -> new TreeStore();
            case ROCKS ->
                RocksStore.open(
                        Io.read(() -> Files.createTempDirectory("store")).resolve("db"));
        };
        return StateMachine.open(store, Limits.DEFAULT);
    }

    /** Opens a copy of a backup on RocksDB, in a new temporary directory. */
    static StateMachine openCopyOf(Path backup) {
        Path copy = Io.read(() -> Files.createTempDirectory("store")).resolve("db");
        Shell.run(new ProcessBuilder("cp", "-R", backup.toString(), copy.toString()), COPY_MAX);
        return StateMachine.open(RocksStore.open(copy), Limits.DEFAULT);
    }
}
