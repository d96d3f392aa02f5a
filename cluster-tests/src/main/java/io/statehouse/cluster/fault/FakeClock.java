package io.statehouse.cluster.fault;

import io.statehouse.cluster.Io;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** The wall clock of one process, by libfaketime: it can be put forward and back while the process runs. */
public final class FakeClock {
    private static final String LIBRARY = "faketime/libfaketimeMT.so.1";

    private final Path file;
    private final Map<String, String> environment;

    private FakeClock(Path file, Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
    }

    /** Why clocks cannot be faked here; empty when they can. */
    public static String obstacle() {
        return library().isEmpty() ? "libfaketime is missing: apt-get install faketime" : "";
    }

    /**
     * A clock that is right until it is told otherwise. The time that timeouts are measured by stays true.
     *
     * @param file where the process will look up what its clock says
     */
    public static FakeClock at(Path file) {
        var environment = Map.ofEntries(
                Map.entry("LD_PRELOAD", library()),
                Map.entry("FAKETIME_TIMESTAMP_FILE", file.toString()),
                Map.entry("FAKETIME_NO_CACHE", "1"),
                Map.entry("FAKETIME_DONT_FAKE_MONOTONIC", "1"),
                // The library believes that timed waits need its help. Where the clock of timeouts is true they
                // do not, and with it they end at once, so that the threads of a JVM turn in circles.
                Map.entry("FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        var clock = new FakeClock(file, environment);
        clock.jump(Duration.ZERO);
        return clock;
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** From now on the clock is so much ahead of the true time, or behind it. */
    public void jump(Duration fromTrueTime) {
        Io.replace(file, (fromTrueTime.isNegative() ? "" : "+") + fromTrueTime.toSeconds() + "\n");
    }

    /** Empty when it is not installed. */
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
