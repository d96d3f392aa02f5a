package io.statehouse.cluster.bench.trace;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A process with a single caller that commits sequentially, controlled through its standard input. */
public final class LoneCaller implements AutoCloseable {
    private static final int PRIMING_CALLERS = 16;
    private static final long END_SECONDS_MAX = 10;
    private static final Json VALUE = Json.of("x".repeat(256));

    private final Process process;
    private final BufferedReader answers;

    private LoneCaller(Process process) {
        this.process = process;
        this.answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Starts the process with a JVM flag, and sends its messages to a file. */
    public static LoneCaller start(String endpoints, String flag, Path log) throws IOException {
        return new LoneCaller(new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-Xmx256m",
                        "--enable-native-access=ALL-UNNAMED",
                        flag,
                        "-cp",
                        System.getProperty("java.class.path"),
                        LoneCaller.class.getName(),
                        endpoints)
                .redirectError(Redirect.to(log.toFile()))
                .start());
    }

    /** Commits with 16 callers for this long, to warm up the JIT compilers of all processes. */
    public void prime(int seconds) throws IOException {
        ask(-seconds);
    }

    /** Commits with one caller for this long. */
    public void commit(int seconds) throws IOException {
        ask(seconds);
    }

    private void ask(int seconds) throws IOException {
        OutputStream input = process.getOutputStream();
        input.write((seconds + "\n").getBytes(StandardCharsets.UTF_8));
        input.flush();
        if (answers.readLine() == null) {
            throw new IOException("the caller has ended with status "
                    + process.onExit().join().exitValue());
        }
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }

    /** Reads durations in seconds until the input ends, and commits for each. A negative duration uses many callers. */
    public static void main(String[] arguments) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var client = StatehouseClient.connect(ClientOptions.of(arguments[0]))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                int seconds = Integer.parseInt(line);
                if (seconds < 0) {
                    Sample unused = ClosedLoop.run(
                            new Schedule(PRIMING_CALLERS, Duration.ZERO, Duration.ofSeconds(-seconds)),
                            number -> () -> {
                                CommitResult done = client.put("caller-" + number, "key", VALUE);
                                return done.versions().size();
                            });
                } else {
                    commitAlone(client, System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
                }
                System.out.println("done");
            }
        }
    }

    private static void commitAlone(StatehouseClient client, long endNanos) {
        while (System.nanoTime() - endNanos < 0) {
            answered(call(client));
        }
    }

    private static CommitResult call(StatehouseClient client) {
        return client.put("caller", "key", VALUE);
    }

    /** Marks the end of a call. */
    private static void answered(CommitResult done) {
        if (done.versions().isEmpty()) {
            throw new IllegalStateException("a put made no version");
        }
    }
}
