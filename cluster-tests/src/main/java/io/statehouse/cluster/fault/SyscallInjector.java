package io.statehouse.cluster.fault;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Uses strace to make a running process's system calls fail, stall or kill it, until closed.
 *
 * <p>Needs strace and permission to trace the process. Every traced call stops its thread, so it is attached only
 * during a fault.
 */
public final class SyscallInjector implements AutoCloseable {
    private static final Duration ATTACH_MAX = Duration.ofSeconds(20);
    private static final Duration DETACH_MAX = Duration.ofSeconds(20);
    private static final String INJECTED = "(INJECTED)";
    private static final String DELAYED = "(DELAYED)";
    private static final String KILLED = "+++ killed by SIGKILL";

    private final Process strace;
    private final Path calls;

    private SyscallInjector(Process strace, Path calls) {
        this.strace = strace;
        this.calls = calls;
    }

    /** Returns the reason that system call faults cannot be injected here, or an empty string. */
    public static String obstacle() {
        if (!Shell.succeeds("sh", "-c", "command -v strace")) {
            return "the command strace is missing: apt-get install strace";
        }
        return Shell.succeeds("strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=fsync", "true")
                ? ""
                : "strace may not trace processes here";
    }

    /**
     * Returns the prefix that runs a command with the injection active from the start.
     *
     * @param calls the file that will list the affected calls
     */
    public static List<String> commandPrefix(Path calls, Injection injection) {
        return strace(calls, injection);
    }

    /** Attaches to all threads of a process, and returns once the injection is active. */
    public static SyscallInjector attach(long pid, Injection injection) {
        try {
            Path calls = Files.createTempFile("statehouse-strace", ".calls");
            Path said = Files.createTempFile("statehouse-strace", ".said");
            var command = new ArrayList<>(strace(calls, injection));
            command.remove("-qq");
            command.addAll(List.of("-p", Long.toString(pid)));
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(said.toFile())
                    .start();
            process.getOutputStream().close();
            Await.until("strace is attached to " + pid, ATTACH_MAX, () -> isAttached(process, said));
            Files.delete(said);
            return new SyscallInjector(process, calls);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isAttached(Process process, Path said) {
        boolean isAlive = process.isAlive();
        String told = Io.read(() -> Files.readString(said));
        if (!isAlive) {
            throw new AssertionError("strace ended: " + told);
        }
        return told.contains("attached");
    }

    private static List<String> strace(Path calls, Injection injection) {
        return List.of(
                "strace",
                "-f",
                "-qq",
                "-o",
                calls.toString(),
                "-e",
                "trace=" + injection.calls(),
                "-e",
                injection.argument());
    }

    /** Returns the number of calls affected so far. */
    public long hits() {
        return hitsIn(calls);
    }

    /** Counts the affected calls in a file from {@link #commandPrefix}. A kill counts as one. */
    public static long hitsIn(Path calls) {
        var lines = Io.read(() -> Files.readAllLines(calls));
        long hits = lines.stream()
                .filter(line -> line.contains(INJECTED) || line.contains(DELAYED))
                .count();
        return hits + (lines.stream().anyMatch(line -> line.contains(KILLED)) ? 1 : 0);
    }

    /** Detaches. The process continues normally if it is still running. */
    @Override
    public void close() {
        strace.destroy();
        try {
            if (!strace.waitFor(DETACH_MAX.toSeconds(), TimeUnit.SECONDS)) {
                strace.destroyForcibly();
            }
            Files.deleteIfExists(calls);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
