package io.statehouse.cluster.fault;

import io.statehouse.cluster.Io;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Controls one process's wall clock through libfaketime. The clock can be moved while the process runs. */
public final class FakeClock {
    private static final String LIBRARY = "faketime/libfaketimeMT.so.1";

    private final Path file;
    private final Map<String, String> environment;

    private FakeClock(Path file, Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
    }

    /** Returns the reason that clocks cannot be faked here, or an empty string. */
    public static String obstacle() {
        return library().isEmpty() ? "libfaketime is missing: apt-get install faketime" : "";
    }

    /**
     * Returns a clock that is correct until it is moved. The monotonic clock used for timeouts is unaffected.
     *
     * @param file the file from which the process reads its offset
     */
    public static FakeClock at(Path file) {
        var environment = Map.ofEntries(
                Map.entry("LD_PRELOAD", library()),
                Map.entry("FAKETIME_TIMESTAMP_FILE", file.toString()),
                Map.entry("FAKETIME_NO_CACHE", "1"),
                Map.entry("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
                // By default libfaketime adjusts timed waits. With an unmodified monotonic clock that makes them return
                // immediately, so JVM threads spin.
                Map.entry("FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        var clock = new FakeClock(file, environment);
        clock.jump(Duration.ZERO);
        return clock;
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** Sets the clock's offset from the real time, which may be negative. */
    public void jump(Duration fromTrueTime) {
        Io.replace(file, (fromTrueTime.isNegative() ? "" : "+") + fromTrueTime.toSeconds() + "\n");
    }

    /** Returns the library's path, or an empty string if it is not installed. */
    private static String library() {
        Path libraries = Path.of("/usr/lib");
        if (!Files.isDirectory(libraries)) {
            return "";
        }
        try (Stream<Path> directories = Files.list(libraries)) {
            return Stream.concat(Stream.of(libraries), directories)
                    .map(directory -> directory.resolve(LIBRARY))
                    .filter(Files::exists)
                    .map(Path::toString)
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
