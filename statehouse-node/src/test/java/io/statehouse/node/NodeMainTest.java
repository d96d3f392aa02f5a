package io.statehouse.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class NodeMainTest {
    private static final long START_SECONDS_MAX = 120;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private ExitCode run(String... arguments) {
        return new NodeMain(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
                .run(arguments, Map.of());
    }

    @Test
    void whatOnlyAsksIsAnsweredOnStandardOutput() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);
        assertThat(run("--version")).isEqualTo(ExitCode.OK);
        assertThat(run("config", "print", "--node-id", "n7")).isEqualTo(ExitCode.OK);

        assertThat(out.toString(UTF_8)).contains("Usage: statehoused", "node.id = n7  # flag --node-id");
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    @Test
    void aBadConfigurationEndsWithItsCode() {
        assertThat(run("--no-such-flag")).isEqualTo(ExitCode.BAD_CONFIGURATION);
        assertThat(run("--addr", "0.0.0.0:50051")).isEqualTo(ExitCode.BAD_CONFIGURATION);
        assertThat(run("--config", "/no/such/file")).isEqualTo(ExitCode.BAD_CONFIGURATION);
        assertThat(run("config", "print", "--tx-timeout-ms", "soon")).isEqualTo(ExitCode.BAD_CONFIGURATION);
        assertThat(ExitCode.BAD_CONFIGURATION.number()).isEqualTo(64);
        assertThat(err.toString(UTF_8).lines()).hasSize(4).allMatch(line -> line.startsWith("statehoused: "));
        assertThat(out.toString(UTF_8)).doesNotContain("statehoused:");
    }

    @Test
    void whatNobodySeesIsShownInAComplaint() {
        assertThat(run("--addr", "n1\u200b:50051")).isEqualTo(ExitCode.BAD_CONFIGURATION);

        assertThat(err.toString(UTF_8).lines()).singleElement().asString().contains("n1\\u200b:50051");
    }

    @Test
    void aLineOfTheLogStaysOneAndShowsWhatNobodySees() {
        var layout = new PrintableMessage();
        var logger = new LoggerContext().getLogger("any");

        assertThat(layout.convert(
                        new LoggingEvent("", logger, Level.INFO, "denied who={}", null, new Object[] {"a\nb\u202e"})))
                .isEqualTo("denied who=a\\u000ab\\u202e");
    }

    @Test
    void whatCouldNotBeWrittenIsNoSuccess() {
        var full = new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        var main = new NodeMain(new PrintStream(full, true, UTF_8), new PrintStream(err, true, UTF_8));

        assertThat(main.run(new String[] {"config", "print"}, Map.of())).isEqualTo(ExitCode.STORAGE_FAILED);
        assertThat(err.toString(UTF_8)).isEqualTo("statehoused: cannot write to stdout\n");
    }

    @Test
    void aHostNameThatDoesNotResolveIsNotTakenForAPortInUse() {
        for (String setting : new String[] {"--addr", "--http-addr"}) {
            assertThat(whyRefused(ExitCode.ALREADY_RUNNING, "--use-memory", "--insecure", setting, "no-host.invalid:1"))
                    .contains("does not resolve")
                    .doesNotContain("in use");
        }
    }

    @Test
    void aRefusedStartIsOneLineThatNamesTheCause(@TempDir Path directory) throws IOException {
        String file = Files.createFile(directory.resolve("file")).toString();
        String api = "--addr=127.0.0.1:0";
        String http = "--http-addr=127.0.0.1:0";
        String raft = "--raft-addr=127.0.0.1:" + freePort();

        assertThat(whyRefused(
                        ExitCode.BAD_CONFIGURATION,
                        http,
                        "--use-memory",
                        "--tls-cert=/no/a.pem",
                        "--tls-key=/no/b.pem"))
                .contains("there is no file /no/a.pem");
        assertThat(whyRefused(ExitCode.BAD_CONFIGURATION, http, "--raft-addr=127.0.0.1:0", "--data-dir=" + directory))
                .contains("needs a fixed port");
        assertThat(whyRefused(ExitCode.STORAGE_FAILED, api, http, raft, "--init", "--data-dir=" + file))
                .contains("the data directory " + file + " cannot be used: " + file)
                .doesNotContain("Exception");
    }

    /** What the log of a node says that may not start: one line, and no stack. */
    private String whyRefused(ExitCode code, String... arguments) {
        var said = new ListAppender<ILoggingEvent>();
        said.start();
        var log = (Logger) LoggerFactory.getLogger(NodeMain.class);
        log.addAppender(said);
        try {
            assertThat(run(arguments)).isEqualTo(code);
        } finally {
            log.detachAppender(said);
        }
        List<ILoggingEvent> told = said.list.stream()
                .filter(event -> event.getLevel() == Level.ERROR)
                .toList();
        assertThat(told)
                .singleElement()
                .satisfies(event -> assertThat(event.getThrowableProxy()).isNull());
        assertThat(told.get(0).getFormattedMessage())
                .startsWith("cannot start: ")
                .hasLineCount(1);
        return told.get(0).getFormattedMessage();
    }

    @Test
    void aTakenPortEndsWithItsCode() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();

            assertThat(run("--use-memory", "--http-addr", "127.0.0.1:0", "--addr", address))
                    .isEqualTo(ExitCode.ALREADY_RUNNING);
            assertThat(run("--use-memory", "--http-addr", address, "--addr", "127.0.0.1:0"))
                    .isEqualTo(ExitCode.ALREADY_RUNNING);
        }
    }

    /** A node whose end would hang in what is registered there, as it can in the handlers of RocksDB. */
    static final class HangingAtItsEnd {
        private HangingAtItsEnd() {}

        public static void main(String[] arguments) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                while (true) {
                    LockSupport.park();
                }
            }));
            NodeMain.main(arguments);
        }
    }

    @Tag("cluster")
    @Test
    void aStartThatIsRefusedWithItsDatabaseOpenWaitsForNothing(@TempDir Path directory) throws Exception {
        int raft = freePort();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String api = "127.0.0.1:" + taken.getLocalPort();
            String address = "127.0.0.1:" + raft;
            var process = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElse("java"),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-Djava.io.tmpdir=" + directory,
                            "-cp",
                            System.getProperty("java.class.path"),
                            HangingAtItsEnd.class.getName(),
                            "--data-dir",
                            directory.resolve("n1").toString(),
                            "--node-id=n1",
                            "--init",
                            "--addr=" + api,
                            "--raft-addr=" + address,
                            "--http-addr=127.0.0.1:0",
                            "--members=n1=" + address + "/" + api)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("log").toFile())
                    .start();
            boolean hasEnded = process.waitFor(START_SECONDS_MAX, TimeUnit.SECONDS);
            process.destroyForcibly();
            String said = Files.readString(directory.resolve("log"));

            assertThat(hasEnded).as(said).isTrue();
            assertThat(process.exitValue()).as(said).isEqualTo(ExitCode.ALREADY_RUNNING.number());
            assertThat(directory.resolve("n1/state")).isNotEmptyDirectory();
        }
    }

    /** As after {@code statehoused config print | grep -q 'auth = true'}. */
    @Tag("cluster")
    @Test
    void aReaderThatHasGoneHadAllThatItWanted(@TempDir Path directory) throws Exception {
        Path said = directory.resolve("said");
        var process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        "--help")
                .redirectError(said.toFile())
                .start();
        process.getInputStream().close();

        assertThat(process.waitFor(START_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(said)).isZero();
        assertThat(said).content().doesNotContain("cannot write");
    }

    @Tag("cluster")
    @Test
    void aRefusedStartWaitsToBeStoppedWhereThatIsAskedFor(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        var process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        "--refusal-wait",
                        "--addr=0.0.0.0:50051")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(START_SECONDS_MAX))
                    .until(() -> !process.isAlive() || Files.readString(log).contains("waiting to be stopped"));
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();

            process.destroy();

            assertThat(process.waitFor(START_SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(ExitCode.BAD_CONFIGURATION.number());
        } finally {
            process.destroyForcibly();
        }
    }

    private static int freePort() {
        return FreePorts.of(1).getFirst();
    }
}
