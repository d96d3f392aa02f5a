package io.statehouse.cluster;

import io.statehouse.client.Access;
import io.statehouse.raft.tls.LiveCertificates;
import io.statehouse.raft.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** One {@code statehoused} process with its ports, its data directory and its log. */
public final class NodeProcess {
    /** The exit status of a JVM that shuts down cleanly after SIGTERM. */
    public static final int STOPPED_BY_REQUEST = 128 + 15;

    static final String MEMBERS_FILE = "STATEHOUSE_MEMBERS_FILE";

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final int HTTP_TIMEOUT_MILLIS = 2_000;
    private static final Duration DEATH_MAX = Duration.ofSeconds(10);
    private static final Duration LISTENING_MAX = Duration.ofSeconds(90);
    private static final Duration READY_MAX = Duration.ofMinutes(3);
    private static final Duration STOP_MAX = Duration.ofSeconds(40);

    private final Seat seat;
    private final Map<String, String> environment;
    private Distribution distribution;
    private @Nullable Process process;

    NodeProcess(Distribution distribution, Seat seat, Map<String, String> environment) {
        this.distribution = distribution;
        this.seat = seat;
        this.environment = Map.copyOf(environment);
    }

    /**
     * The parts of a node that survive restarts: its id, addresses and data directory.
     *
     * @param api the advertised API address, which may differ from the listen address
     * @param log the file with its processes' output
     * @param members the member list that the node is given
     * @param commandPrefix the prefix of its command
     */
    public record Seat(
            String id,
            Listening listening,
            String api,
            Path dataDirectory,
            Path log,
            String members,
            List<String> commandPrefix) {
        /**
         * Allocates free ports on a host, and keeps the data and the log in a directory.
         *
         * @param others the other members, each followed by a comma
         */
        static Seat in(Path directory, String id, String host, String others, List<String> commandPrefix) {
            int port = Ports.freeRun(3);
            var listening = new Listening(host, host, port, port + 1, port + 2);
            String members = others + id + "=" + listening.raft() + "/" + listening.api();
            Path data = directory.resolve(id);
            Path log = directory.resolve(id + ".log");
            return new Seat(id, listening, listening.api(), data, log, members, commandPrefix);
        }
    }

    /**
     * The hosts and ports that a node listens on.
     *
     * @param raftHost the host name that other members use
     */
    public record Listening(String host, String raftHost, int apiPort, int raftPort, int httpPort) {
        String api() {
            return host + ":" + apiPort;
        }

        String raft() {
            return raftHost + ":" + raftPort;
        }

        String http() {
            return host + ":" + httpPort;
        }
    }

    /**
     * Returns a new, unstarted node on free ports, configured with this node's members and itself. The caller must stop
     * it.
     */
    public NodeProcess newcomer(String id) {
        Path directory = Objects.requireNonNull(seat.log().getParent());
        var other = Seat.in(directory, id, seat.listening().host(), seat.members() + ",", seat.commandPrefix());
        return new NodeProcess(distribution, other, environment);
    }

    public String id() {
        return seat.id();
    }

    /** Returns the address that clients use, {@code host:port}. */
    public String api() {
        return seat.api();
    }

    /** Returns the API's listen address, bypassing any proxy. */
    public String directApi() {
        return seat.listening().api();
    }

    public int apiPort() {
        return seat.listening().apiPort();
    }

    public int raftPort() {
        return seat.listening().raftPort();
    }

    /** Returns the address that other members use, {@code host:port}. */
    public String raftAddress() {
        return seat.listening().raft();
    }

    /** Returns the port for health checks and metrics. */
    public int httpPort() {
        return seat.listening().httpPort();
    }

    public long pid() {
        return running().pid();
    }

    public Path dataDirectory() {
        return seat.dataDirectory();
    }

    /** Counts the log lines that contain the text. */
    public long logged(String text) {
        try (Stream<String> lines = Files.lines(log())) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first index of each Raft log segment. */
    public List<Long> segments() {
        try (var groups = Files.list(dataDirectory().resolve("raft"));
                var files = Files.list(groups.filter(Files::isDirectory)
                        .findFirst()
                        .orElseThrow()
                        .resolve("current"))) {
            return files.map(file -> SEGMENT.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(match -> Long.valueOf(match.group(1)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the file with its processes' output. */
    public Path log() {
        return seat.log();
    }

    /** Starts the node. With an empty data directory, it founds a new cluster only if {@code mayInitialize} is set. */
    public void start(boolean mayInitialize) {
        startWith(mayInitialize ? List.of("--init") : List.of());
    }

    /** Starts the stopped node on its data with other binaries, which later starts use too. */
    public synchronized void restartWith(Distribution replacement) {
        distribution = replacement;
        start(false);
    }

    /** Starts the node with an empty data directory, to join the running cluster. */
    public void startJoining() {
        startWith(List.of("--join"));
    }

    /** Runs {@code statehoused bootstrap} with this node's settings, and returns its output. */
    public String bootstrap() {
        var builder = distribution.command("statehoused", "bootstrap");
        builder.environment().putAll(environment);
        return Shell.run(builder, READY_MAX);
    }

    /** Waits until the API is listening. Adding a member contacts it first, and treats no response as a refusal. */
    public void awaitListening() {
        Await.until(this + " listens; see " + log(), LISTENING_MAX, this::isListening);
    }

    private boolean isListening() {
        try (var socket = new Socket(seat.listening().host(), apiPort())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void startWith(List<String> more) {
        if (isAlive()) {
            throw new IllegalStateException(seat.id() + " runs already");
        }
        var flags = new ArrayList<>(List.of(
                "--node-id", seat.id(),
                "--data-dir", seat.dataDirectory().toString(),
                "--addr", seat.listening().api(),
                "--raft-addr", seat.listening().raft(),
                "--http-addr", seat.listening().http()));
        if (!environment.containsKey(MEMBERS_FILE)) {
            flags.addAll(List.of("--members", seat.members()));
        }
        flags.addAll(more);
        var builder = distribution.command("statehoused", flags.toArray(String[]::new));
        builder.command().addAll(0, seat.commandPrefix());
        builder.environment().putAll(environment);
        NodeLogs.add(log());
        process = Reaper.start(builder, log(), "--data-dir " + Shell.directory(seat.dataDirectory()));
    }

    public synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns the exit status, or null if the node is running or never ran. */
    public synchronized @Nullable Integer exitStatus() {
        return process == null || process.isAlive() ? null : process.exitValue();
    }

    /** Kills the process as a crash would, and waits for it to exit. */
    public void kill() {
        signal("KILL");
        awaitExit(DEATH_MAX);
    }

    /** Stops the process gracefully and returns its exit status. */
    public int terminate() {
        signal("TERM");
        return awaitExit(STOP_MAX);
    }

    /** Suspends the process. It appears dead to the others, and is unaware of the pause. */
    public void pause() {
        signal("STOP");
    }

    /** Resumes a suspended process. */
    public void resume() {
        signal("CONT");
    }

    /** Waits for the process to exit by itself, and returns its exit status. */
    public int awaitExit(Duration atMost) {
        var running = running();
        try {
            if (!running.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(seat.id() + " still runs after " + atMost.toMillis() + " ms; see " + log());
            }
            return running.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + seat.id() + " was ending", e);
        }
    }

    private synchronized Process running() {
        if (process == null) {
            throw new IllegalStateException(seat.id() + " was never started");
        }
        return process;
    }

    private void signal(String name) {
        String pid = Long.toString(running().pid());
        if (!Shell.succeeds("kill", "-" + name, pid) && isAlive()) {
            throw new IllegalStateException("kill -" + name + " " + pid + " failed");
        }
    }

    public void wipe() {
        if (isAlive()) {
            throw new IllegalStateException(seat.id() + " runs; its data cannot be deleted");
        }
        Shell.delete(seat.dataDirectory());
    }

    /** Waits until the node reports that it is ready. Fails if it exits first. */
    public void awaitReady() {
        Await.until(this + " is ready; see " + log(), READY_MAX, () -> {
            var status = exitStatus();
            if (status != null) {
                throw new AssertionError(this + " ended with status " + status + "; see " + log());
            }
            return isReady();
        });
    }

    public boolean isReady() {
        return isAlive() && httpStatus() == HttpURLConnection.HTTP_OK;
    }

    /** Returns the status of the readiness probe, using TLS if configured, or 0 if there is no response. */
    private int httpStatus() {
        try {
            String scheme = environment.containsKey("STATEHOUSE_TLS_CERT") ? "https://" : "http://";
            var connection =
                    (HttpURLConnection) URI.create(scheme + seat.listening().http() + "/readyz")
                            .toURL()
                            .openConnection();
            if (connection instanceof HttpsURLConnection encrypted) {
                encrypted.setSSLSocketFactory(ownCertificates().context().getSocketFactory());
            }
            connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
            connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return 0;
        }
    }

    /** The node trusts its own certificate, so the harness can use it. */
    private LiveCertificates ownCertificates() {
        return LiveCertificates.of(new TlsFiles(
                Path.of(environment.getOrDefault("STATEHOUSE_TLS_CERT", "")),
                Path.of(environment.getOrDefault("STATEHOUSE_TLS_KEY", "")),
                Path.of(environment.getOrDefault("STATEHOUSE_TLS_CA", ""))));
    }

    /** Returns client credentials that present the node's own certificate. */
    Access access() {
        return Access.fromEnvironment(environment);
    }

    @Override
    public String toString() {
        return seat.id();
    }
}
