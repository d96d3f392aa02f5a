package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Ports;
import io.statehouse.cluster.ProjectRoot;
import io.statehouse.cluster.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A Keycloak server on loopback, without clustering. Maven downloads it on first use. */
final class Keycloak implements AutoCloseable {
    private static final String ARTIFACT = "org.keycloak:keycloak-quarkus-dist:26.5.6:tar.gz";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private final int port = Ports.freeRun(1);
    private final Process process;
    private final Path log;

    /** Starts the server with one realm, without waiting for it. */
    Keycloak(Path home, Map<String, ?> realm) throws IOException {
        unpack(home);
        Path imports = Files.createDirectories(home.resolve("data/import"));
        Files.writeString(imports.resolve("realm.json"), Json.of(realm).text());
        log = home.resolve("keycloak.log");
        var server = new ProcessBuilder(
                home.resolve("bin/kc.sh").toString(),
                "start-dev",
                "--import-realm",
                "--db=dev-mem",
                "--cache=local",
                "--http-host=127.0.0.1",
                "--http-port=" + port);
        server.environment().put("JAVA_HOME", System.getProperty("java.home"));
        server.environment().put("JAVA_OPTS", QUICK_START + " -Xms256m -Xmx1g -XX:MetaspaceSize=256m");
        process = server.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    void awaitReady() {
        Await.until(
                "Keycloak listens",
                TIMEOUT,
                () -> !process.isAlive() || read(log).contains("Listening on"));
        assertThat(process.isAlive()).as(read(log)).isTrue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void unpack(Path home) {
        Path root = ProjectRoot.find();
        var maven = new ProcessBuilder(
                root.resolve("mvnw").toString(),
                "-B",
                "-q",
                "-N",
                "dependency:copy",
                "-Dartifact=" + ARTIFACT,
                "-Dmdep.stripVersion",
                "-DoutputDirectory=" + home);
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        maven.environment().put("MAVEN_OPTS", QUICK_START);
        Shell.run(maven.directory(root.toFile()), TIMEOUT);
        var tar = new ProcessBuilder("tar", "-xzf", "keycloak-quarkus-dist.tar.gz", "--strip-components=1");
        Shell.run(tar.directory(home.toFile()), TIMEOUT);
    }
}
