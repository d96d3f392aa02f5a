package io.statehouse.raft.disk;

import io.statehouse.raft.ConditionWait;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.storage.Compactor;
import java.time.Duration;
import java.util.function.Consumer;

/** Runs the compactor of a live database until that database is closed. */
final class CompactionThread {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private CompactionThread() {}

    /** Starts the thread. If a compaction fails, it calls {@code onFailure} and ends. */
    static void start(Compactor compactor, Consumer<StoreFailedException> onFailure) {
        Thread.ofPlatform().name("statehouse-compactor").daemon().start(() -> run(compactor, onFailure));
    }

    private static void run(Compactor compactor, Consumer<StoreFailedException> onFailure) {
        try {
            boolean isOpen = true;
            while (isOpen && ConditionWait.isOver(INTERVAL)) {
                isOpen = compactor.runRound();
            }
        } catch (RuntimeException e) {
            onFailure.accept(new StoreFailedException("compaction failed; this replica must stop", e));
        }
    }
}
