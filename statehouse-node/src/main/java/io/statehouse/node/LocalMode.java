package io.statehouse.node;

import io.statehouse.node.config.Flags;
import io.statehouse.node.config.LocalSettings;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.local.Announcement;
import io.statehouse.node.local.LocalDirectory;
import io.statehouse.node.local.LocalPorts;
import io.statehouse.node.local.StartupCache;
import io.statehouse.node.local.Users;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.StoredMembers;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * Runs one durable node for a developer: in the foreground for {@code statehoused dev}, or on demand for the clients'
 * {@code local()}. Both publish the node in its {@link LocalDirectory}, so that other programs join it.
 */
final class LocalMode {
    /** Scripts that run one after another reuse the node. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    /** Longer than a node lingers after its last user. */
    private static final Duration LOCK_WAIT = Duration.ofSeconds(5);

    /** How long {@code dev} waits for another node that is starting or stopping. */
    private static final Duration TRANSITION_WAIT = Duration.ofMinutes(1);

    /** How long a stopping node waits for its archive. The launchers wait a minute for the node to exit. */
    private static final Duration ARCHIVE_WAIT = Duration.ofSeconds(45);

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration DIRECTORY_CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int PORT_ATTEMPTS = 20;
    private static final int SECRET_BYTES = 32;

    private final Map<String, String> environment;
    private final BuildInfo build;
    private final SecureRandom random = new SecureRandom();

    LocalMode(Map<String, String> environment, BuildInfo build) {
        this.environment = environment;
        this.build = build;
    }

    /**
     * Serves the directory on free ports, with a token, until the last user has left. Returns without serving if another
     * node keeps the directory; the launcher then joins that node or tries again.
     *
     * @throws StartRefusedException if the node cannot start
     */
    void serveOnDemand(Path data) throws InterruptedException {
        NodeLogging.startLocal();
        LocalSettings.requireResolvablePaths(environment, Path.of("").toAbsolutePath());
        try {
            LocalDirectory directory = LocalDirectory.open(data);
            if (!lock(directory, LOCK_WAIT)) {
                return;
            }
            begin(directory);
            LocalNode local = startOnFreePorts(directory);
            publish(directory, local, true).awaitUnused(LINGER);
        } catch (IOException e) {
            throw unusable(data, e);
        }
    }

    /**
     * Serves the directory without a token until the process gets a signal.
     *
     * @throws StartRefusedException if the node cannot start
     */
    void serveInForeground(Flags.Action.Dev dev, PrintStream out) throws InterruptedException {
        NodeLogging.startLocal();
        Path data = dev.directory();
        NodeConfig config = LocalSettings.of(data, dev.addresses(), environment, "");
        try {
            LocalDirectory directory = LocalDirectory.open(data);
            requireLock(directory);
            begin(directory);
            LocalNode local = assemble(config, "");
            start(local);
            Users users = publish(directory, local, false);
            if (dev.loadsDemo()) {
                loadDemo(local);
            }
            out.printf(
                    "Statehouse %s is ready. Press Ctrl-C to stop it.%n  Dashboard  %s/ui/%n  gRPC       %s%n"
                            + "  HTTP       %s%n  Data       %s%n  Log        %s%n",
                    build.version(), local.httpUrl(), local.address(), local.httpUrl(), data, directory.log());
            out.flush();
            users.awaitUnused(LINGER);
        } catch (IOException e) {
            throw unusable(data, e);
        }
    }

    private record LocalNode(StatehouseNode node, NodeConfig config, String token) {
        String address() {
            return new HostPort(config.apiAddress().host(), node.apiPort()).toString();
        }

        String httpUrl() {
            return "http://" + new HostPort(config.httpAddress().host(), node.httpPort());
        }
    }

    private static void requireLock(LocalDirectory directory) throws IOException {
        long end = System.nanoTime() + TRANSITION_WAIT.toNanos();
        while (!lock(directory, LOCK_WAIT)) {
            Announcement other = directory.announcement();
            if (other != null || System.nanoTime() - end > 0) {
                throw new StartRefusedException(
                        ExitCode.ALREADY_RUNNING,
                        directory.data() + " is already served by "
                                + (other == null
                                        ? "another statehoused"
                                        : other + "; its dashboard is " + other.dashboardUrl()));
            }
        }
    }

    private static boolean lock(LocalDirectory directory, Duration timeout) throws IOException {
        long end = System.nanoTime() + timeout.toNanos();
        while (!directory.isGone() && System.nanoTime() - end < 0) {
            if (directory.tryLock()) {
                return true;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return false;
    }

    private static void begin(LocalDirectory directory) throws IOException {
        NodeLogging.redirectTo(directory.log());
        // This thread also keeps the lock's channel from being closed by the garbage collector.
        Thread.ofPlatform().name("statehouse-directory").daemon().start(() -> {
            while (true) {
                haltIfGone(directory);
                LockSupport.parkNanos(DIRECTORY_CHECK_INTERVAL.toNanos());
            }
        });
    }

    /** After {@code rm -r state}, an orderly stop would write into the directory of the next node at that path. */
    private static void haltIfGone(LocalDirectory directory) {
        if (directory.isGone()) {
            Halt.ofProcess().now(ExitCode.STORAGE_FAILED, directory.data() + " was deleted or moved", null);
        }
    }

    /** Prefers the previous ports, so that clients and browser tabs survive a restart. */
    private LocalNode startOnFreePorts(LocalDirectory directory) throws IOException {
        LocalPorts previous = directory.previousPorts();
        for (int attempt = 0; attempt < PORT_ATTEMPTS; attempt++) {
            LocalPorts ports = attempt == 0 && previous != null ? previous : LocalPorts.random(random);
            if (!ports.areFree()) {
                continue;
            }
            if (!ports.equals(previous)) {
                // Existing clients keep sending the old token to whichever process has the previous ports.
                directory.discardToken();
            }
            directory.remember(ports);
            String token = directory.token(this::newSecret);
            LocalNode local = assemble(LocalSettings.of(directory.data(), ports.settings(), environment, token), token);
            try {
                start(local);
                return local;
            } catch (StartRefusedException e) {
                if (e.exitCode() != ExitCode.ALREADY_RUNNING) {
                    throw e;
                }
                local.node().close();
                if (ports.areFree()) {
                    // The ports are free, so the directory is in use by a node outside local mode.
                    throw e;
                }
                LoggerFactory.getLogger(LocalMode.class).info("trying other ports: {}", e.getMessage());
            }
        }
        throw new StartRefusedException(
                ExitCode.ALREADY_RUNNING, "found no free ports on 127.0.0.1 in " + PORT_ATTEMPTS + " attempts");
    }

    private LocalNode assemble(NodeConfig config, String token) {
        return new LocalNode(StatehouseNode.of(config, build), config, token);
    }

    private static void start(LocalNode local) {
        try {
            local.node().start();
            awaitServing(local.node(), local.config().dataDirectory());
        } catch (Exception e) {
            StartRefusedException refusal = StartFailure.explain(local.config(), e);
            if (refusal != null) {
                throw refusal;
            }
            LoggerFactory.getLogger(LocalMode.class).warn("cannot start", e);
            String reason = e.getMessage() + (e.getCause() == null ? "" : ": " + Refusals.line(e));
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED, "cannot start in " + local.config().dataDirectory() + ": " + reason, e);
        }
    }

    private static void awaitServing(StatehouseNode node, Path data) {
        long end = System.nanoTime() + READY_TIMEOUT.toNanos();
        while (!node.isServing()) {
            // The log may hold a later membership than the file that was checked before the start.
            StoredMembers.requireSingle(data, node.cluster().voters().size());
            if (System.nanoTime() - end > 0) {
                throw new StartRefusedException(
                        ExitCode.ZOMBIE, "the node is not ready after " + READY_TIMEOUT.toMinutes() + " minutes");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Announces the node and registers a hook that shuts it down cleanly when the JVM exits. */
    private Users publish(LocalDirectory directory, LocalNode local, boolean stopsWhenUnused) throws IOException {
        var users = new Users(newSecret(), newSecret(), directory::hasProof, stopsWhenUnused);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform()
                        .name("statehouse-shutdown")
                        .unstarted(() -> stop(directory, users, local.node())));
        directory.announce(new Announcement(
                ProcessHandle.current().pid(),
                local.address(),
                local.httpUrl(),
                local.token(),
                users.handshake(),
                local.config().archive() != null));
        StartupCache.buildIfMissing(Instant.now());
        return users;
    }

    private static void stop(LocalDirectory directory, Users users, StatehouseNode node) {
        haltIfGone(directory);
        try {
            users.close();
            directory.withdraw();
        } catch (IOException e) {
            LoggerFactory.getLogger(LocalMode.class).warn("cannot withdraw the node's announcement", e);
        } finally {
            node.close(ARCHIVE_WAIT, users::warn);
        }
    }

    /** Runs the example agents in a separate process, since they are clients. The start script sets the command. */
    private static void loadDemo(LocalNode local) throws IOException, InterruptedException {
        var examples = new ProcessBuilder(System.getProperty("statehouse.demo", "statehouse-demo"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        examples.environment().keySet().removeIf(name -> name.startsWith("STATEHOUSE_") && !name.endsWith("_DIST"));
        examples.environment().put("STATEHOUSE_ADDRESS", local.address());
        int status = examples.start().waitFor();
        if (status != 0) {
            LoggerFactory.getLogger(LocalMode.class).error("the example agents failed with exit code {}", status);
        }
    }

    private static StartRefusedException unusable(Path data, IOException cause) {
        return new StartRefusedException(
                ExitCode.STORAGE_FAILED,
                "the data directory " + data + " cannot be used: " + FileProblem.of(cause),
                cause);
    }

    private String newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return HexFormat.of().formatHex(secret);
    }
}
