package io.statehouse.cluster.bench.peer;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.Reaper;
import io.statehouse.cluster.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A server of another system: its directory, its command, and its current process. */
final class ServerProcess {
    private static final long DEATH_SECONDS_MAX = 20;
    private static final Duration READY_MAX = Duration.ofSeconds(30);

    private final Path directory;
    private final List<String> command;
    private @Nullable Process process;

    /** The command must refer to the directory. */
    ServerProcess(Path directory, List<String> command) {
        this.directory = directory;
        this.command = List.copyOf(command);
    }

    /** Splits a command into arguments, and replaces {@code DATA} with the directory. */
    static List<String> words(String command, Path directory) {
        return Arrays.stream(command.split(" ", -1))
                .map(word -> word.equals("DATA") ? directory.toString() : word)
                .toList();
    }

    private Path log() {
        return directory.resolveSibling(directory.getFileName() + ".log");
    }

    void start() {
        process = Reaper.start(
                new ProcessBuilder(command), log(), Shell.directory(directory).toString());
    }

    /** Starts the server and waits until it is ready, or kills it if that fails. */
    void startUntil(Supplier<Boolean> isReady) {
        start();
        try {
            Await.until(command.getFirst() + " serves; see " + log(), READY_MAX, () -> {
                requireAlive();
                return isReady.get();
            });
        } catch (RuntimeException | Error e) {
            kill();
            throw e;
        }
    }

    /** Fails if the process has exited. */
    void requireAlive() {
        if (process == null || !process.isAlive()) {
            throw new IllegalStateException(command.getFirst() + " has ended; see " + log());
        }
    }

    void kill() {
        if (process == null) {
            return;
        }
        process.destroyForcibly();
        try {
            process.waitFor(DEATH_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
