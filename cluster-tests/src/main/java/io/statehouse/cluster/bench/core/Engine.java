package io.statehouse.cluster.bench.core;

import io.statehouse.cluster.Io;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.file.Files;

/** The storage engine under the state machine. */
public enum Engine {
    MEMORY,
    ROCKS;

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
}
