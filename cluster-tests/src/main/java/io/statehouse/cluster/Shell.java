package io.statehouse.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs system commands, and fails with their output if they do not succeed. */
public final class Shell {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private Shell() {}

    /** Runs a command with a 30-second timeout and returns its output. */
    public static String run(String... command) {
        return run(new ProcessBuilder(command), PATIENCE);
    }

    /** Runs a command with the given timeout and returns its output. */
    public static String run(ProcessBuilder command, Duration patience) {
        try {
            // Use a file, because a process that the command leaves running could hold a pipe open.
            Path output = Files.createTempFile("command", ".out");
            try {
                Process process = command.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                process.getOutputStream().close();
                boolean isOver = process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
                if (!isOver) {
                    // Its descendants would keep running and interfere with the next attempt.
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                }
                String printed = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
                if (!isOver || process.exitValue() != 0) {
                    String end = isOver ? "ended with " + process.exitValue() : "took longer than " + patience;
                    throw new IllegalStateException(command.command() + " " + end + ": " + printed.strip());
                }
                return printed;
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command.command(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + command.command(), e);
        }
    }

    /** Runs a command line whose arguments contain no spaces, and returns its output. */
    public static String type(String command) {
        return run(command.split(" ", -1));
    }

    /** Returns whether the command can be run and succeeds. */
    public static boolean succeeds(String... command) {
        try {
            run(command);
            return true;
        } catch (IllegalStateException | UncheckedIOException e) {
            return false;
        }
    }

    /** Creates the directory if necessary, and returns it. */
    public static Path directory(Path directory) {
        return Io.read(() -> Files.createDirectories(directory));
    }

    /** Deletes a file or a directory tree, if it exists. */
    public static void delete(Path path) {
        run("rm", "-rf", "--", path.toString());
    }
}
