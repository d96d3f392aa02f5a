package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts that a newcomer runs first do what they say: in a clone, and unpacked from the tarball without any Java. */
@Tag("cluster")
class QuickstartCase {
    private static final long MINUTES_MAX = 5;
    private static final int NODES = 3;

    /** Three nodes share two processors here with other tests, and live for a minute. */
    private static final String NODE_FLAGS = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @TempDir
    private Path directory;

    private Map<String, String> place;

    @BeforeEach
    void choosePorts() {
        int first = Ports.freeRun(3 * NODES);
        place = Map.of(
                "STATEHOUSE_CLUSTER_DIR", directory.resolve("cluster").toString(),
                "STATEHOUSE_API_PORT", Integer.toString(first),
                "STATEHOUSE_RAFT_PORT", Integer.toString(first + NODES),
                "STATEHOUSE_HTTP_PORT", Integer.toString(first + 2 * NODES),
                // As the shell still has it that let a node in again: a first start founds a cluster all the same.
                "STATEHOUSE_JOIN", "1");
    }

    @AfterEach
    void wipe() throws Exception {
        run("cluster", "wipe");
    }

    /** One cluster for all of it: the second run finds the data of the first, and the nodes with TLS and tokens. */
    @Test
    void quickstartShowsAFailoverAndCanBeRunAgainWhenItsClusterIsSecure() throws Exception {
        assertThat(run("cluster", "status").output()).contains("n1  stopped", "n2  stopped", "n3  stopped");
        var first = run("quickstart");
        assertThat(first.status()).as(first.output()).isZero();
        assertThat(first.output())
                .contains(
                        "Committed at 1 ",
                        "killed n",
                        "Committed at 2 ",
                        "v=1",
                        "v=2",
                        "\"status\":\"done\"",
                        "It runs.",
                        "finished: 16 steps")
                .endsWith("http://127.0.0.1:" + place.get("STATEHOUSE_HTTP_PORT") + "/ui/\n");
        assertThat(run("cluster", "start").status())
                .as("starting what runs is fine")
                .isZero();

        stopsAndKeepsItsData();
        isFoundByStatehousectlWithItsTokenUnlessAnotherIsNamed();

        var again = run("quickstart");
        assertThat(again.status()).as(again.output()).isZero();
        assertThat(again.output())
                .contains("(version 3)", "(version 4)", "v=4", "finished: 16 steps")
                .as("it stays secure")
                .contains("https://127.0.0.1:", "admin.token")
                .as("the example has done its steps")
                .doesNotContain("purchase-agent wrote");
        assertThat(run("statehousectl", "token", "list").output()).contains("admin:*");
        belongsToItsOwnerAlone();

        assertThat(run("cluster", "wipe").status()).isZero();
        assertThat(directory.resolve("cluster")).isEmptyDirectory();
    }

    private void stopsAndKeepsItsData() throws Exception {
        assertThat(run("cluster", "stop").output()).contains("stopped");
        assertThat(run("cluster", "status").output()).contains("n1  stopped", "n2  stopped", "n3  stopped");
        assertThat(run("cluster", "kill", "1").status()).as("nothing to kill").isNotZero();
        assertThat(run("cluster", "kill", "4").output()).contains("which node?");
        assertThat(directory.resolve("cluster/n1/identity")).exists();
    }

    private void isFoundByStatehousectlWithItsTokenUnlessAnotherIsNamed() throws Exception {
        var started = run("cluster", "start", "--secure");

        assertThat(started.status()).as(started.output()).isZero();
        assertThat(started.output()).contains("n1  ready", "n2  ready", "n3  ready", "leader: n");
        assertThat(run("statehousectl", "put", "ada", "plan", "1").output()).contains("Committed at ");
        assertThat(run("statehousectl", "--address", address(2), "get", "ada", "plan")
                        .output())
                .contains("Value: 1");
        assertThat(run("statehousectl", "--address", "127.0.0.1:1," + address(1), "get", "ada", "plan")
                        .output())
                .as("nothing is shown to nodes that are not all of the cluster")
                .contains("means that it requires TLS");

        var stranger = Distribution.assemble().command("cluster", "status");
        stranger.environment().put("STATEHOUSE_TOKEN", "sh1.nobody.knows");
        assertThat(run(stranger, "cluster").output())
                .contains("n1  ready", "no leader is known: ", "token")
                .doesNotContain("leader: n");

        assertThat(run("cluster", "stop").status()).isZero();
        assertThat(directory.resolve("cluster/client.env"))
                .as("another node may listen there now")
                .doesNotExist();
        int port = Integer.parseInt(place.getOrDefault("STATEHOUSE_API_PORT", ""));
        // The backlog must hold all of the probes, since nothing accepts them.
        try (var other = new ServerSocket(port, 100, InetAddress.getLoopbackAddress())) {
            assertThat(run("cluster", "restart", "1").output())
                    .contains("port " + other.getLocalPort() + " is taken by another program");
        }
    }

    private void belongsToItsOwnerAlone() throws IOException {
        try (var files = Files.walk(directory.resolve("cluster"))) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as(file.toString())
                            .endsWith("------"));
        }
    }

    private String address(int node) {
        return "127.0.0.1:" + (Integer.parseInt(place.getOrDefault("STATEHOUSE_API_PORT", "")) + node - 1);
    }

    @Tag("release")
    @Test
    void theTarballIsCheckedAndUnpackedAsTheManualSaysAndRunsOnItsOwnRuntime() throws Exception {
        var downloads = directory.resolve("downloads");
        var prefix = Files.createDirectory(directory.resolve("prefix"));
        assertThat(run("package", "--programs", downloads.toString()).status()).isZero();

        var _ = Runbook.in(directory)
                .with("DOWNLOADS", downloads)
                .with("PREFIX", prefix)
                .shows("install-archive");
        var unpacked = only(prefix);
        var shown = run(withoutJava(unpacked.resolve("bin/quickstart")), "bare");

        assertThat(shown.status()).as(shown.output()).isZero();
        assertThat(shown.output()).contains("Committed at 1 ", "killed n", "Committed at 2 ", "It runs.");
        assertThat(unpacked.resolve("run/statehoused").toRealPath())
                .startsWith(unpacked.resolve("runtime").toRealPath());
        assertThat(unpacked.resolve("share/systemd/statehouse.service")).exists();
        assertThat(unpacked.resolve("docs/operations.md")).exists();
        runsAProgramOfOneFile(unpacked);

        var again = directory.resolve("again");
        assertThat(run("package", "--programs", again.toString()).status()).isZero();
        assertThat(checksum(again))
                .as("the same sources make the same tarball")
                .isEqualTo(checksum(downloads))
                .hasSizeGreaterThan(64);
        installWithSystemd(prefix);
    }

    /** With a JDK of the user's own, as the manual in the archive says. */
    private void runsAProgramOfOneFile(Path unpacked) throws Exception {
        Files.writeString(unpacked.resolve("First.java"), """
                import io.statehouse.client.StatehouseClient;

                public class First {
                    public static void main(String[] args) {
                        try (var client = StatehouseClient.connect(args[0])) {
                            System.out.println("version " + client.get("ada", "task/1").version());
                        }
                    }
                }
                """);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        var shown = run(
                new ProcessBuilder(java, "@lib/client.args", "First.java", address(1)).directory(unpacked.toFile()),
                "java");

        assertThat(shown.status()).as(shown.output()).isZero();
        assertThat(shown.output()).contains("version 2");
    }

    private void installWithSystemd(Path prefix) throws Exception {
        assumeTrue(
                OwnEtc.obstacle().isEmpty(), () -> "nothing can be installed with systemd here: " + OwnEtc.obstacle());
        var own = Files.createDirectory(directory.resolve("own"));

        var installed = OwnEtc.of(Runbook.in(directory), own, prefix).shows("install-systemd");

        assertThat(installed.status()).as(installed.output()).isZero();
        assertThat(own.resolve("etc/statehouse/statehouse.env")).exists();
        assertThat(Files.isSymbolicLink(own.resolve("etc/systemd/system/multi-user.target.wants/statehouse.service")))
                .isTrue();
    }

    private static String checksum(Path packages) throws IOException {
        try (var files = Files.list(packages)) {
            return Files.readString(files.filter(file -> file.toString().endsWith(".sha256"))
                    .findFirst()
                    .orElseThrow());
        }
    }

    private static ProcessBuilder withoutJava(Path program) {
        var builder = new ProcessBuilder(program.toString());
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().put("JAVA_HOME", "/nonexistent");
        return builder;
    }

    private static Path only(Path parent) throws IOException {
        try (var files = Files.list(parent)) {
            return files.findFirst().orElseThrow();
        }
    }

    private record Ran(int status, String output) {}

    private Ran run(String script, String... arguments) throws Exception {
        var builder = Distribution.assemble().command(script, arguments);
        builder.environment().put("STATEHOUSE_JVM_OPTS", NODE_FLAGS);
        return run(builder, script);
    }

    private Ran run(ProcessBuilder builder, String name) throws Exception {
        var output = Files.createTempFile(directory, name, ".out");
        builder.redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(place);
        var process = builder.start();
        process.getOutputStream().close();
        if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
            process.destroyForcibly();
            throw new AssertionError(name + " hangs: " + Files.readString(output));
        }
        return new Ran(process.exitValue(), Files.readString(output));
    }
}
