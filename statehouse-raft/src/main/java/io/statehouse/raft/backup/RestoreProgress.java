package io.statehouse.raft.backup;

import io.statehouse.statemachine.state.Applied;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports the progress of a long operation as lines of text. Not thread-safe. */
final class RestoreProgress {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Consumer<String> lines;
    private long reportedNanos = System.nanoTime();

    RestoreProgress(Consumer<String> lines) {
        this.lines = lines;
    }

    void report(String line) {
        reportedNanos = System.nanoTime();
        lines.accept(line);
    }

    /** Reports a line unless another was reported recently. */
    void update(Supplier<String> line) {
        if (System.nanoTime() - reportedNanos >= INTERVAL.toNanos()) {
            report(line.get());
        }
    }

    static String describe(Applied applied) {
        return "commit_ts " + applied.commitTs() + " of " + Instant.ofEpochMilli(applied.wallMillis());
    }

    static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }
}
