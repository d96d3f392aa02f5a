package io.statehouse.node;

import io.statehouse.node.config.ConfigException;
import io.statehouse.node.config.Flags;
import io.statehouse.node.config.MemoryCheck;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.OfflineCommand;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
import io.statehouse.node.local.ClassPreloader;
import io.statehouse.node.proxy.ProxyPassword;
import io.statehouse.proto.text.Printable;
import io.statehouse.proto.text.TypedText;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.HostNames;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of statehoused: reads the configuration, runs one node until it is stopped, and exits with a code
 * that identifies the reason.
 */
public final class NodeMain {
    /** Failures that recur on restart until an operator intervenes. The systemd unit lists the same codes. */
    private static final Set<ExitCode> FINAL = EnumSet.of(
            ExitCode.BAD_CONFIGURATION,
            ExitCode.IDENTITY_REFUSED,
            ExitCode.LOG_DAMAGED,
            ExitCode.METADATA_DAMAGED,
            ExitCode.BACKUP_REFUSED,
            ExitCode.REMOVED);

    private static final Path STDOUT = Path.of("/proc/self/fd/1");

    private final PrintStream out;
    private final PrintStream err;

    NodeMain(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] arguments) {
        ProxyPassword.allowForTunnels();
        ClassPreloader.start();
        HostNames.resolveAgainSoon();
        exitWithStdinIfRequested();
        NodeMain main = new NodeMain(System.out, System.err);
        ExitCode code = main.runInProcess(arguments);
        if (code != ExitCode.OK) {
            main.out.flush();
            main.err.flush();
            // Threads of a node that started halfway would keep the process alive.
            Halt.ofRefusedStart(code);
        }
    }

    private ExitCode runInProcess(String... arguments) {
        String[] typed;
        Map<String, String> environment;
        try {
            typed = TypedText.arguments(arguments);
            environment = TypedText.environment(System.getenv());
        } catch (IllegalArgumentException e) {
            printError(e.getMessage());
            return ExitCode.BAD_CONFIGURATION;
        }
        return run(typed, environment);
    }

    ExitCode run(String[] arguments, Map<String, String> environment) {
        BuildInfo build = BuildInfo.read();
        try {
            // Internal command for the clients' launchers. It bypasses the parser to start faster.
            if (arguments.length == 2 && arguments[0].equals("local") && arguments[1].startsWith("/")) {
                return runLocally(() -> new LocalMode(environment, build).serveOnDemand(Path.of(arguments[1])));
            }
            return switch (new Flags("statehoused " + build.version()).parse(arguments, environment)) {
                case Flags.Action.Print say -> print(say.text());
                case Flags.Action.Dev dev ->
                    runLocally(() -> new LocalMode(environment, build).serveInForeground(dev, out));
                case Flags.Action.PrintConfig config -> printConfig(config.settings());
                case Flags.Action.Offline offline -> workOffline(offline.action());
                case Flags.Action.Run run -> awaitStop(run.settings(), configured(run.settings(), build));
            };
        } catch (ConfigException e) {
            printError(e.getMessage());
            return ExitCode.BAD_CONFIGURATION;
        }
    }

    private ExitCode printConfig(Settings settings) {
        ExitCode code = print(String.join("\n", settings.describe()));
        NodeConfig.from(settings);
        return code;
    }

    /** Prints an error on a single line, even if it quotes input with line breaks. */
    private void printError(@Nullable String text) {
        err.println("statehoused: " + Printable.of(String.valueOf(text)));
    }

    private ExitCode print(String text) {
        text.stripTrailing().lines().map(Printable::of).forEach(out::println);
        return written(ExitCode.OK);
    }

    /** Turns success into failure if stdout could not be written, unless the reader closed the pipe, as head does. */
    private ExitCode written(ExitCode code) {
        if (code == ExitCode.OK && out.checkError() && !isReaderGone()) {
            printError("cannot write to stdout");
            return ExitCode.STORAGE_FAILED;
        }
        return code;
    }

    /** Returns whether stdout is a pipe, in which case a write error means that the reader has exited. */
    @SuppressWarnings("ReferenceEquality") // Identity comparison is intended.
    private boolean isReaderGone() {
        try {
            return out == System.out
                    && Files.readSymbolicLink(STDOUT).toString().startsWith("pipe:");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private ExitCode workOffline(OfflineCommand command) {
        NodeLogging.start(NodeConfig.LogFormat.TEXT);
        try {
            Clock clock = Clock.systemUTC();
            return written(new OfflineWork(out, new ArchiveWork(out, err, clock), clock).run(command));
        } catch (StartRefusedException e) {
            printError(e.getMessage());
            return e.exitCode();
        }
    }

    private ExitCode configured(Settings settings, BuildInfo build) {
        NodeConfig config;
        try {
            config = NodeConfig.from(settings);
            if (!config.isInMemory()) {
                MemoryCheck.require(System.getProperties());
            }
        } catch (ConfigException e) {
            printError(e.getMessage());
            return ExitCode.BAD_CONFIGURATION;
        }
        return serve(config, build);
    }

    /** With refusal.wait, blocks after a failure that only an operator can fix, to prevent a restart loop. */
    private ExitCode awaitStop(Settings settings, ExitCode code) {
        if (!FINAL.contains(code) || !settings.isOn(Setting.REFUSAL_WAIT)) {
            return code;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Halt.ofRefusedStart(code), "statehouse-refused"));
        printError("waiting to be stopped, because a restart would not help (refusal.wait); the exit code" + " will be "
                + code.number());
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return code;
    }

    private static ExitCode serve(NodeConfig config, BuildInfo build) {
        NodeLogging.start(config.logFormat());
        Logger log = LoggerFactory.getLogger(NodeMain.class);
        trustNetworkBuffers();
        log.info(
                "statehoused starting version={} git_sha={} node={}",
                build.version(),
                build.gitSha(),
                config.self().id());
        try {
            StatehouseNode node = StatehouseNode.of(config, build);
            node.start();
            awaitSignal(node);
            return ExitCode.OK;
        } catch (Exception e) {
            StartRefusedException refusal = StartFailure.explain(config, e);
            if (refusal == null) {
                ExitCode code = ExitCode.STORAGE_FAILED;
                log.error("cannot start exit={} code={}", code, code.number(), e);
                return code;
            }
            ExitCode code = refusal.exitCode();
            log.error("cannot start: {} exit={} code={}", refusal.getMessage(), code, code.number());
            log.debug("stack trace of the failed start", e);
            return code;
        }
    }

    private ExitCode runLocally(LocalRun run) {
        trustNetworkBuffers();
        try {
            run.untilStopped();
        } catch (StartRefusedException e) {
            printError(e.getMessage());
            return e.exitCode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The shutdown hook stops the node.
        System.exit(ExitCode.OK.number());
        return ExitCode.OK;
    }

    private interface LocalRun {
        void untilStopped() throws InterruptedException;
    }

    /** The test fixtures hold the other end of stdin, so that a killed test run leaves no node behind. */
    private static void exitWithStdinIfRequested() {
        if (Boolean.getBoolean("statehouse.exitWithStdin")) {
            Thread.ofPlatform().name("statehouse-stdin").daemon().start(() -> {
                try {
                    System.in.transferTo(OutputStream.nullOutputStream());
                } catch (IOException e) {
                    // Treat a broken pipe as end of input.
                }
                Halt.ofRefusedStart(ExitCode.OK);
            });
        }
    }

    /**
     * Disables leak detection in Netty and in Ratis's shaded copy. It records a stack trace for one buffer in 128, and
     * the node's own code holds no such buffers.
     */
    private static void trustNetworkBuffers() {
        for (String netty : List.of("io.netty.", "org.apache.ratis.thirdparty.io.netty.")) {
            String level = netty + "leakDetection.level";
            if (System.getProperty(level) == null) {
                System.setProperty(level, "disabled");
            }
        }
    }

    private static void awaitSignal(StatehouseNode node) throws InterruptedException {
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("statehouse-shutdown").unstarted(() -> {
                    try {
                        node.close();
                    } finally {
                        stopped.countDown();
                    }
                }));
        stopped.await();
    }
}
