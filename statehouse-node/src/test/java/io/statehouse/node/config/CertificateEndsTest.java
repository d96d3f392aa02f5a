package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.raft.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Key;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node tells of its certificates is true of those in use, also when they were renewed by halves. */
class CertificateEndsTest {
    private static final String PASSWORD = "changeit";

    @TempDir
    private Path folder;

    @Test
    void aNewCertificateWithAnOldKeyOrNoAuthorityHidesNoEnd() throws Exception {
        KeyStore store = store();
        var certificate = (X509Certificate) Objects.requireNonNull(store.getCertificate("n1"));
        Key own = Objects.requireNonNull(store.getKey("n1", PASSWORD.toCharArray()));
        Path chain = write("n1.pem", "CERTIFICATE", certificate.getEncoded());
        Path key = write("n1-key.pem", "PRIVATE KEY", own.getEncoded());
        Path authority = write("ca.pem", "CERTIFICATE", certificate.getEncoded());
        var security = new NodeSecurity(new TlsFiles(chain, key, authority), false, null, null, null);
        try (var metrics = new NodeMetrics()) {
            metrics.watchCertificates(security::certificateEnds);

            assertThat(security.certificateEnds())
                    .containsEntry("tls.cert", certificate.getNotAfter().toInstant());
            assertThat(metrics.scrape()).doesNotContain(ended());

            Files.writeString(authority, "");
            assertThat(security.certificateEnds()).containsEntry("tls.cert", null);
            Files.copy(chain, authority, StandardCopyOption.REPLACE_EXISTING);
            assertThat(metrics.scrape()).doesNotContain(ended());

            byte[] other = KeyPairGenerator.getInstance("EC")
                    .generateKeyPair()
                    .getPrivate()
                    .getEncoded();
            Path _ = write("n1-key.pem", "PRIVATE KEY", other);

            assertThat(security.certificateEnds()).containsEntry("tls.cert", null);
            assertThat(metrics.scrape()).contains(ended());
        }
    }

    private static String ended() {
        return "statehouse_certificate_end_timestamp_seconds{setting=\"tls.cert\"} 0.0";
    }

    private Path write(String name, String what, byte[] encoded) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return Files.writeString(
                folder.resolve(name), "-----BEGIN " + what + "-----\n" + lines + "\n-----END " + what + "-----\n");
    }

    private KeyStore store() throws Exception {
        Path file = folder.resolve("store.p12");
        var keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "n1",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=n1",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD.toCharArray());
        }
        return store;
    }
}
