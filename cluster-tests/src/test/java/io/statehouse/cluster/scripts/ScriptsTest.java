package io.statehouse.cluster.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.Ports;
import io.statehouse.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts explain themselves and refuse what they do not know, and begin nothing then. */
@Timeout(60)
@Tag("cluster")
class ScriptsTest {
    private static final Path SCRIPTS = ProjectRoot.find().resolve("scripts");

    @TempDir
    private Path nothingBuilt;

    private record Run(int code, String out) {}

    static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.filter(Files::isExecutable)
                    .map(file -> file.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void helpIsAllThatHappensWhenItIsAskedFor(String script) throws Exception {
        for (String words : List.of("--help", "-h", "node --help", "node n1 -h")) {
            Run run = run(Map.of(), script, words.split(" "));

            assertThat(run.code()).as(run.out()).isZero();
            assertThat(run.out()).isNotBlank().doesNotContain("Building", "mkdir");
            assertThat(nothingBuilt).isEmptyDirectory();
        }
    }

    @Test
    void continuousIntegrationExplainsItselfToo() throws Exception {
        Run run = start(Map.of(), SCRIPTS.resolveSibling(".ci/run").toString(), "--help");

        assertThat(run.code()).as(run.out()).isZero();
        assertThat(run.out()).startsWith("What continuous integration runs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "build",
                "build-release",
                "cluster",
                "compose-test",
                "mutants",
                "nightly",
                "package",
                "quickstart",
                "set-version",
                "simulate",
                "test",
                "warm"
            })
    void anArgumentThatIsNotKnownIsRefused(String script) throws Exception {
        Run run = run(Map.of(), script, "--no-such-thing");

        assertThat(run.code()).as(run.out()).isEqualTo(64);
        assertThat(nothingBuilt).isEmptyDirectory();
    }

    @Test
    void programsGetAUtf8LocaleWhateverIsSet() throws Exception {
        for (Map<String, String> locale : List.of(
                Map.<String, String>of(),
                Map.of("LANG", "C"),
                Map.of("LC_ALL", "POSIX"),
                Map.of("LANG", "xx_XX.UTF-8"),
                Map.of("LC_CTYPE", "C"))) {
            Run run = start(
                    locale,
                    "bash",
                    "-c",
                    ". '" + SCRIPTS.resolve("lib.sh") + "'; LETTER='€'; echo ${#LETTER}; locale charmap");

            assertThat(run.out()).as(locale.toString()).endsWith("1\nUTF-8\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s/", "%s/../cluster"})
    void aClusterIsFoundHoweverItsDirectoryIsNamed(String form) throws Exception {
        Path cluster = Files.createDirectory(nothingBuilt.resolve("cluster"));
        Path node = Files.writeString(nothingBuilt.resolve("statehoused"), "#!/bin/sh\nread forever\n");
        assertThat(node.toFile().setExecutable(true)).isTrue();
        Files.createDirectory(cluster.resolve("n1"));
        Process running = new ProcessBuilder(
                        node.toString(), "--data-dir", cluster.resolve("n1").toString(), "--addr", "127.0.0.1:1")
                .start();
        Files.writeString(cluster.resolve("n1.pid"), running.pid() + "\n");

        Run stop = run(Map.of("STATEHOUSE_CLUSTER_DIR", form.formatted(cluster)), "cluster", "stop");

        assertThat(stop.out()).startsWith("stopped");
        assertThat(running.isAlive()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5005x", " 50051", "050051", "0x10"})
    void aPortThatIsNoNumberIsNamed(String port) throws Exception {
        for (String script : List.of("cluster", "quickstart")) {
            Run run = run(Map.of("STATEHOUSE_API_PORT", port), script);

            assertThat(run.code()).isEqualTo(1);
            assertThat(run.out())
                    .contains("STATEHOUSE_API_PORT is '" + port + "'")
                    .hasLineCount(1);
        }
    }

    @Test
    void aCertificateIsForNamesAndAddressesWithoutPorts() throws Exception {
        String folder = nothingBuilt.resolve("certs").toString();

        Run mistake = run(Map.of(), "certs", "--dir", folder, "node", "n1", "db1.example.org:50051");
        Run made = run(Map.of(), "certs", "--dir", folder, "node", "n1", "10.0.0.1.nip.io", "10.0.0.1", "::1");

        assertThat(mistake.code()).isEqualTo(1);
        assertThat(mistake.out())
                .contains("db1.example.org:50051", "without their ports")
                .hasLineCount(1);
        assertThat(made.code()).as(made.out()).isZero();
    }

    @Test
    void aCertificateIsMadeInTheHomeDirectoryAndForAnAddressInBrackets() throws Exception {
        Run made = run(Map.of("HOME", nothingBuilt.toString()), "certs", "--dir=~/certs", "node", "n1", "[::1]");

        assertThat(made.out()).isEqualTo(nothingBuilt.resolve("certs/n1.pem") + "\n");

        Files.createDirectories(nothingBuilt.resolve("~/certs"));
        String again = "cd '" + nothingBuilt + "' && '" + SCRIPTS.resolve("certs") + "' '--dir=~/certs' node n1";
        assertThat(start(Map.of(), "bash", "-c", again).out())
                .as("an earlier release made it there")
                .isEqualTo("~/certs/n1.pem\n");
    }

    @Test
    void optionsOfCertificatesStandAnywhereAndAMistakeMakesNone() throws Exception {
        Path folder = nothingBuilt.resolve("certs");
        List<Run> mistakes = List.of(
                run(Map.of(), "certs", "--dir", folder.toString(), "--days", "1d", "node", "n1"),
                run(Map.of(), "certs", "--dir", folder.toString(), "nodes", "n1"),
                run(Map.of(), "certs", "--dir", folder.toString(), "node", "n1", "--day", "1"));
        assertThat(mistakes).extracting(Run::code).containsExactly(1, 64, 64);
        assertThat(folder).doesNotExist();

        Run made = run(Map.of(), "certs", "node", "n1", "db1", "--days=1", "--dir", folder.toString());

        assertThat(made.out()).isEqualTo(folder.resolve("n1.pem") + "\n");
        assertThat(start(Map.of(), "openssl", "x509", "-in", folder + "/n1.pem", "-noout", "-ext", "subjectAltName")
                        .out())
                .contains("DNS:db1")
                .doesNotContain("DNS:--");
    }

    /** The JVM does not start with two of them. */
    @Test
    void aBuildLeavesTheChoiceOfAGarbageCollectorToItsCaller() throws Exception {
        Run run = build(Map.of("MAVEN_OPTS", "-XX:+UseParallelGC"));

        assertThat(run.out()).containsOnlyOnce("GC").contains("-XX:+UseParallelGC");
    }

    /** As in a container, which has no history of the sources. */
    @Test
    void sourcesWithoutTheirRepositoryAreToldTheirCommit() throws Exception {
        assertThat(build(Map.of("GIT_SHA", "0123abc")).out()).contains("-Dgit.sha=0123abc ");
    }

    /** Calls what stands for Maven here, and says how it was called. */
    private Run build(Map<String, String> variables) throws Exception {
        Path library = nothingBuilt.resolve("scripts/lib.sh");
        Path wrapper = nothingBuilt.resolve("mvnw");
        Files.createDirectories(nothingBuilt.resolve("scripts"));
        Files.writeString(library, Files.readString(SCRIPTS.resolve("lib.sh")));
        Files.writeString(wrapper, "#!/bin/sh\necho \"$MAVEN_OPTS $*\"\n");
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        return start(variables, "bash", "-c", ". '" + library + "'; maven package");
    }

    @Test
    void aPackageForAnotherSystemNeedsTheModulesOfItsJdk() throws Exception {
        Run run = run(Map.of(), "package", "--jmods", nothingBuilt.toString());

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.out()).contains("java.base.jmod").hasLineCount(1);
        assertThat(nothingBuilt).isEmptyDirectory();
    }

    /** What a secure cluster on this machine has left for {@code statehousectl} is for that cluster alone. */
    @Test
    void aNodeThatTheUserNamesIsAskedAndNotTheLocalCluster() throws Exception {
        pretendJava("echo \"${STATEHOUSE_ADDRESS:-} ${STATEHOUSE_ADDR:-} ${STATEHOUSE_URL:-}"
                + " ca=${STATEHOUSE_TLS_CA:-} token=${STATEHOUSE_TOKEN_FILE:-}\"");
        Files.writeString(
                nothingBuilt.resolve("client.env"),
                "STATEHOUSE_ADDRESS=127.0.0.1:1,127.0.0.1:2\nSTATEHOUSE_TLS_CA=ca.pem\nSTATEHOUSE_TOKEN_FILE=admin\n");

        assertThat(run(Map.of(), "statehousectl").out())
                .as("none is named")
                .isEqualTo("127.0.0.1:1,127.0.0.1:2   ca=ca.pem token=admin\n");
        for (String name : List.of("STATEHOUSE_ADDRESS", "STATEHOUSE_ADDR", "STATEHOUSE_URL")) {
            assertThat(run(Map.of(name, "other:50051"), "statehousectl").out().strip())
                    .as(name)
                    .startsWith("other:50051 ")
                    .endsWith("ca= token=");
            assertThat(run(Map.of(name, "localhost:2"), "statehousectl").out().strip())
                    .as(name + ", one of the cluster")
                    .startsWith("localhost:2 ")
                    .endsWith("ca=ca.pem token=admin");
        }
    }

    /** Java would take a quoted flag for the name of a class. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx64m -Da=b", "\"-Xmx64m -Da=b\"", "'-Xmx64m -Da=b'", "-Xmx64m -Da=b\r"})
    void flagsForTheJvmAreTakenAsFilesOfVariablesHaveThem(String flags) throws Exception {
        pretendJava("printf '%s\\n' \"$@\"; umask");
        var variables =
                Map.of("STATEHOUSE_JVM_OPTS", flags, "STATEHOUSECTL_JVM_OPTS", flags, "STATEHOUSE_UMASK", "\"027\"");

        for (String program : List.of("statehoused", "statehousectl")) {
            assertThat(run(variables, program).out())
                    .contains("\n-Xmx64m\n-Da=b\nio.statehouse.")
                    .endsWith("\n0027\n");
        }
    }

    /** The JVM is told to ignore flags that it does not know, so it would not report a misspelled or locked one. */
    @Test
    void theCompilerOfANodeIsSetAsItsScriptSays() throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        pretendJava("exec '" + java + "' -XX:+PrintFlagsFinal \"$@\"");

        String flags = run(Map.of(), "statehoused").out();

        assertThat(flags).containsPattern("InlineSmallCode += 500 ");
        if (Runtime.version().feature() == 25) {
            assertThat(flags)
                    .containsPattern("Tier0ProfileDelayFactor += 20[.,]")
                    .containsPattern("Tier2ProfileDelayFactor += 20[.,]");
        }
    }

    /** Such as those of a cluster elsewhere that this shell calls. */
    @Test
    void nodesOfThisMachineGetNoCertificatesOfClients() throws Exception {
        pretendJava("echo \"tls=${STATEHOUSE_TLS_CA:-}${STATEHOUSE_TLS_CERT:-}${STATEHOUSE_TLS_KEY:-}.\"");
        Map<String, String> ofClients = Map.of(
                "STATEHOUSE_ADDRESS", "https://db1.example.org",
                "STATEHOUSE_TLS_CA", "ca.pem",
                "STATEHOUSE_TLS_CERT", "ada.pem",
                "STATEHOUSE_TLS_KEY", "ada-key.pem");

        Run restart = run(ofClients, "cluster", "restart", "1");

        assertThat(restart.out()).contains("node n1 ended while it started", "| tls=.\n");
    }

    /** It may ask for TLS and a token, and what the shell has is for another one. */
    @Test
    void examplesFindTheLocalClusterWithWhatItAsksFor() throws Exception {
        String[] example = {
            "bash",
            "-c",
            ". '" + SCRIPTS.resolve("lib.sh") + "'; name_local_cluster;"
                    + " echo \"$STATEHOUSE_ADDRESS ca=${STATEHOUSE_TLS_CA:-} token=${STATEHOUSE_TOKEN_FILE:-}\""
        };
        var other = Map.of("STATEHOUSE_TLS_CA", "other.pem", "STATEHOUSE_API_PORT", "7");

        assertThat(start(other, example).out()).isEqualTo("127.0.0.1:7,127.0.0.1:8,127.0.0.1:9 ca= token=\n");

        Files.writeString(
                nothingBuilt.resolve("client.env"),
                "STATEHOUSE_ADDRESS=127.0.0.1:1\nSTATEHOUSE_TLS_CA=ca.pem\nSTATEHOUSE_TOKEN_FILE=admin\n");
        assertThat(start(other, example).out()).isEqualTo("127.0.0.1:1 ca=ca.pem token=admin\n");
    }

    /** A distribution whose Java is a line of shell. */
    private void pretendJava(String line) throws IOException {
        Path java = nothingBuilt.resolve("runtime/bin/java");
        Files.createDirectories(nothingBuilt.resolve("runtime/bin"));
        Files.createDirectories(nothingBuilt.resolve("lib"));
        Files.writeString(nothingBuilt.resolve("runtime/release"), "JAVA_VERSION=\"25\"\n");
        for (String program : List.of("statehoused", "statehousectl")) {
            Files.writeString(nothingBuilt.resolve("lib/" + program + ".classpath"), "");
        }
        Files.writeString(java, "#!/bin/sh\n" + line + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    private Run run(Map<String, String> variables, String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve(script).toString()));
        command.addAll(List.of(arguments));
        return start(variables, command.toArray(String[]::new));
    }

    private Run start(Map<String, String> variables, String... command) throws Exception {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.startsWith("LANG"));
        builder.environment().put("STATEHOUSE_DIST", nothingBuilt.toString());
        builder.environment().put("STATEHOUSE_CLUSTER_DIR", nothingBuilt.toString());
        // Another node on the default port would answer the scripts' readiness checks.
        builder.environment().put("STATEHOUSE_HTTP_PORT", Integer.toString(Ports.freeRun(3)));
        builder.environment().putAll(variables);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Run(process.waitFor(), out);
    }
}
