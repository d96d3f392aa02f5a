package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.statehouse.cli.Statehousectl;
import io.statehouse.client.Access;
import io.statehouse.client.CallObserver;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException.Unavailable;
import io.statehouse.client.Tls;
import io.statehouse.client.WatchQuery;
import io.statehouse.cluster.Certificates;
import io.statehouse.node.NodeMain;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.tls.LiveCertificates;
import io.statehouse.raft.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every mistake with certificates ends in one line that names its cause and what to do. */
@Tag("cluster")
class TlsMistakesTest {
    private static final Duration CALL_MAX = Duration.ofSeconds(20);

    @TempDir
    private static Path directory;

    private static Certificates ours;
    private static Certificates theirs;

    @BeforeAll
    static void make() {
        ours = Certificates.in(directory.resolve("ours"))
                .node("n1")
                .node("elsewhere", "db.example.org")
                .client("ada")
                .expired("old");
        theirs = Certificates.in(directory.resolve("theirs")).node("n1").client("ada");
    }

    private static TestNode node(String name, boolean asksForCertificates) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        settings.put(Setting.TLS_CERT, ours.certificate(name).toString());
        settings.put(Setting.TLS_KEY, ours.key(name).toString());
        settings.put(Setting.TLS_CA, ours.authority().toString());
        settings.put(Setting.TLS_CLIENT_AUTH, Boolean.toString(asksForCertificates));
        return TestNode.start(settings);
    }

    /** A write, since nobody may be left in doubt whether it was applied. */
    private static void heard(String address, Access access, String... words) {
        try (var client = StatehouseClient.connect(ClientOptions.of(address)
                .access(access)
                .callTimeout(CALL_MAX)
                .tryTimeout(CALL_MAX)
                .connectTimeout(Duration.ofMillis(1)))) {
            var failure = catchThrowableOfType(Unavailable.class, () -> client.put("ada", "plan", Json.of(1)));

            assertThat(failure).as("certainly not applied").isNotNull();
            assertThat(failure.getMessage()).contains(words).hasLineCount(1);
            assertThat(failure.isMisconnected()).isTrue();
        }
    }

    private static Access shown(Certificates by, String name) {
        return Access.of(new Tls(ours.authority(), by.certificate(name), by.key(name)));
    }

    @Test
    void aNodeWithoutTls() {
        try (var node = TestNode.start()) {
            heard(node.address(), Access.of(Tls.of(ours.authority())), "does not use TLS on this port");
        }
    }

    @Test
    void aCallerWithoutTlsOrWithAnotherAuthority() {
        try (var node = node("n1", false)) {
            heard(node.address(), Access.OPEN, "means that it requires TLS", "--tls-ca or STATEHOUSE_TLS_CA");
            heard(node.address(), Access.of(Tls.of(theirs.authority())), "signed by an untrusted CA", "--tls-ca");
            heard(node.address(), Access.of(new Tls(null, null, null)), "signed by an untrusted CA", "--tls-ca");
        }
    }

    @Test
    void aCertificateForAnotherNameOrOfAnotherTime() {
        var access = Access.of(Tls.of(ours.authority()));
        try (var node = node("elsewhere", false)) {
            heard(node.address(), access, "is for other names (db.example.org)");
        }
        try (var node = node("old", false)) {
            heard(node.address(), access, "has expired (NotAfter", "renew it");
        }
    }

    @Test
    void aCallerWhoseCertificateIsMissingOrRefused() {
        try (var node = node("n1", true)) {
            heard(
                    node.address(),
                    Access.of(Tls.of(ours.authority())),
                    "requires a client certificate",
                    "--tls-cert and --tls-key or STATEHOUSE_TLS_CERT");
            heard(node.address(), shown(theirs, "ada"), "rejected the certificate", "expired, or is signed by a CA");
            heard(node.address(), shown(ours, "old"), "rejected the certificate", "expired, or is signed by a CA");
        }
    }

    @Test
    void filesThatDoNotFit() throws IOException {
        Path locked = Files.writeString(
                directory.resolve("locked.pem"),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMIH\n-----END ENCRYPTED PRIVATE KEY-----\n");
        Path older = Files.writeString(
                directory.resolve("older.pem"), "-----BEGIN EC PRIVATE KEY-----\nMIH\n-----END EC PRIVATE KEY-----\n");
        Path certificate = ours.certificate("ada");

        refused(certificate, theirs.key("ada"), "is not the key of the certificate");
        refused(certificate, locked, "is encrypted with a password", "openssl pkey -in");
        refused(certificate, older, "is not the key of the certificate");
        refused(certificate, certificate, "but a certificate", "swapped");
        refused(ours.key("ada"), certificate, "but a key", "swapped");
        refused(certificate, directory.resolve("nowhere.pem"), "there is no file");
    }

    /** By the client and by the node, in the same words. */
    private static void refused(Path certificate, Path key, String... words) {
        var access = Access.of(new Tls(ours.authority(), certificate, key));
        try (var client =
                StatehouseClient.connect(ClientOptions.of("127.0.0.1:1").access(access))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.get("ada", "plan"))
                    .withMessageStartingWith("no TLS: ")
                    .satisfies(failure ->
                            assertThat(failure.getMessage()).contains(words).hasLineCount(1));
        }
        assertThatThrownBy(() -> LiveCertificates.of(new TlsFiles(certificate, key, null)))
                .isInstanceOf(StartRefusedException.class)
                .satisfies(failure ->
                        assertThat(failure.getMessage()).contains(words).hasLineCount(1));
    }

    @Test
    void aFileThatMayNotBeRead() throws Exception {
        Path closed = Files.copy(ours.key("ada"), directory.resolve("closed.pem"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("---------"));
        String certificate = ours.certificate("ada").toString();
        String told = closed + " is not readable by the user " + System.getProperty("user.name");

        assertThat(Unprivileged.said(
                        Statehousectl.class, "get", "a", "k", "--tls-cert", certificate, "--tls-key", "" + closed))
                .contains(told);
        assertThat(Unprivileged.said(
                        NodeMain.class, "--use-memory", "--tls-cert=" + certificate, "--tls-key=" + closed))
                .contains(told);
    }

    /** The first node is down, and the file is missing when the second one is first connected to. */
    @Test
    @Timeout(60)
    void aCallOutlivesTheRenewalOfItsFiles() throws IOException {
        try (var node = node("n1", false)) {
            outlivesRenewal(node.address(), client -> client.put("ada", "plan", Json.of(1)));
            outlivesRenewal(
                    node.address(), client -> client.watch(WatchQuery.of("ada")).close());
        }
    }

    private static void outlivesRenewal(String address, Consumer<StatehouseClient> call) throws IOException {
        Path file = Files.copy(ours.authority(), directory.resolve("renewed.pem"), StandardCopyOption.REPLACE_EXISTING);
        CallObserver renewal = new CallObserver() {
            @Override
            public void tryEnded(Try tried) {
                try {
                    if (tried.attempt() == 1) {
                        Files.delete(file);
                    } else if (tried.attempt() == 2) {
                        Files.copy(ours.authority(), file);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        try (var client = StatehouseClient.connect(ClientOptions.of("127.0.0.1:1," + address)
                .access(Access.of(Tls.of(file)))
                .memberDiscovery(false)
                .observer(renewal))) {
            call.accept(client);
        }
        assertThat(file).exists();
    }

    /** Kubernetes and Prometheus call a pod by its address, which is in no certificate. */
    @Test
    void aProbeIsAnsweredAtAnAddressThatTheCertificateLacks() throws IOException {
        var caller = LiveCertificates.of(new TlsFiles(ours.certificate("ada"), ours.key("ada"), ours.authority()));
        try (var node = node("elsewhere", false);
                var socket = caller.context().getSocketFactory().createSocket("127.0.0.1", node.httpPort())) {
            socket.getOutputStream()
                    .write("GET /healthz HTTP/1.0\r\nHost: 10.1.2.3:3030\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            assertThat(status).isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void certificatesInAnyOrderWithWindowsLineEndsAreUnderstood() throws IOException {
        String own = Files.readString(ours.certificate("n1"));
        String authority = Files.readString(ours.authority());
        Path chain = Files.writeString(directory.resolve("chain.pem"), (authority + own).replace("\n", "\r\n"));
        Path key = Files.writeString(
                directory.resolve("key.pem"), Files.readString(ours.key("n1")).replace("\n", "\r\n"));
        var settings = Map.of(Setting.TLS_CERT, chain.toString(), Setting.TLS_KEY, key.toString());

        try (var node = TestNode.start(settings);
                var client = StatehouseClient.connect(
                        ClientOptions.of(node.address()).access(Access.of(new Tls(chain, chain, key))))) {
            assertThat(client.put("ada", "plan", Json.of(1)).commitTs()).isPositive();
        }
        assertThat(List.of(chain, key))
                .allSatisfy(file -> assertThat(file).content().contains("\r\n"));
    }
}
