package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.Certificates;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.Ports;
import io.statehouse.node.oidc.MockIssuer;
import io.statehouse.node.oidc.MockSignIn;
import io.statehouse.proto.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs statehoused and statehousectl behind a proxy. They resolve names from a file that lists only
 * {@code direct.test}, so they can reach {@code id.test} only through the proxy.
 */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpsProxyCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PASSWORD = "changeit";

    private final int port = Ports.freeRun(3);
    private Path home;
    private Certificates certificates;
    private MockIssuer issuer;
    private MockSignIn provider;
    private TunnelProxy proxy;
    private Process node;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        home = directory;
        Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost direct.test\n");
        certificates = Certificates.in(home.resolve("certs")).node("n1", "id.test", "direct.test", "127.0.0.1");
        issuer = new MockIssuer("id.test", providerTls());
        provider = new MockSignIn(issuer);
        proxy = new TunnelProxy(Set.of(URI.create(issuer.issuer()).getAuthority()));
        ProcessBuilder daemon = program(
                "statehoused",
                certificates.api("n1"),
                "--init",
                "--data-dir=" + home.resolve("data"),
                "--addr=127.0.0.1:" + port,
                "--http-addr=127.0.0.1:" + (port + 1),
                "--raft-addr=127.0.0.1:" + (port + 2),
                "--auth",
                "--oidc-issuer=" + issuer.issuer(),
                "--oidc-client-id=" + MockIssuer.CLIENT_ID,
                "--oidc-grants=support=reader:*",
                "--oidc-ca=" + certificates.authority());
        node = daemon.start();
        assertThat(ctl("get", "ada", "plan"))
                .as(Files.readString(home.resolve("statehoused.log")))
                .contains("UNAUTHENTICATED");
    }

    @AfterAll
    void stop() throws IOException {
        node.destroyForcibly().onExit().join();
        proxy.close();
        issuer.close();
    }

    @Test
    void onlyTheNodesRequestsToTheProviderUseTheProxy() throws IOException {
        assertThat(ctl("login")).contains("Signed in as " + MockSignIn.EMAIL);
        assertThat(ctl("logout")).contains("Signed out");
        assertThat(provider.refreshTokens).isEmpty();
        assertThat(proxy.targets).containsOnly(URI.create(issuer.issuer()).getAuthority());
    }

    private String ctl(String... arguments) throws IOException {
        ProcessBuilder command = program("statehousectl", Map.of(), arguments);
        command.command().addAll(List.of("--address=direct.test:" + port, "--tls-ca=" + certificates.authority()));
        command.environment().putIfAbsent("STATEHOUSE_TIMEOUT", "90");
        return run(command);
    }

    private String run(ProcessBuilder command) throws IOException {
        Process process = command.start();
        try {
            assertThat(process.onExit()).succeedsWithin(TIMEOUT);
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(home.resolve("statehousectl.log"));
    }

    private ProcessBuilder program(String name, Map<String, String> variables, String... arguments) {
        ProcessBuilder command = Distribution.assemble().command(name, arguments);
        Map<String, String> environment = command.environment();
        environment.keySet().removeIf(key -> key.toUpperCase(Locale.ROOT).endsWith("_PROXY"));
        environment.put("HTTPS_PROXY", proxy.url());
        environment.put("XDG_CONFIG_HOME", home.toString());
        environment.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + home.resolve("hosts"));
        environment.putAll(variables);
        return command.redirectErrorStream(true)
                .redirectOutput(home.resolve(name + ".log").toFile());
    }

    private SSLContext providerTls() throws Exception {
        Pem.Identity identity = Pem.identity(certificates.certificate("n1"), certificates.key("n1"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "id", identity.key(), PASSWORD.toCharArray(), identity.chain().toArray(Certificate[]::new));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }
}
