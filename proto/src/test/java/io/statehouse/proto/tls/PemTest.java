package io.statehouse.proto.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class PemTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    private Path folder;

    @Test
    void certificatesAndKeysAreReadInEveryFormThatEditorsSave() throws Exception {
        KeyStore store = store();
        var certificate = (X509Certificate) store.getCertificate("n1");
        Key key = store.getKey("n1", PASSWORD);
        String chain = pem("CERTIFICATE", certificate.getEncoded());
        String secret = pem("PRIVATE KEY", key.getEncoded());

        for (Form form : forms()) {
            Path chainFile = Files.write(folder.resolve("n1.pem"), form.save(chain));
            Path keyFile = Files.write(folder.resolve("n1-key.pem"), form.save(secret));

            assertThat(Pem.certificates(chainFile)).containsExactly(certificate);
            assertThat(Pem.identity(chainFile, keyFile).key()).isEqualTo(key);
        }
        Path binary = Files.write(folder.resolve("n1.der"), certificate.getEncoded());
        assertThat(Pem.certificates(binary)).containsExactly(certificate);
    }

    private interface Form {
        byte[] save(String text);
    }

    private static List<Form> forms() {
        return List.of(
                text -> text.getBytes(UTF_8),
                text -> ("\uFEFF" + text).getBytes(UTF_8),
                text -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE),
                text -> text.replace("\n", "\r\n").getBytes(UTF_8),
                text -> text.replace("\n", "  \n").getBytes(UTF_8),
                text -> ("Subject: CN=Zürich\n" + text + "\n\n").getBytes(UTF_8));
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
                        new String(PASSWORD),
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, PASSWORD);
        }
        return store;
    }

    private static String pem(String what, byte[] encoded) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + what + "-----\n" + lines + "\n-----END " + what + "-----\n";
    }

    @ParameterizedTest
    @CsvSource({
        "RSA, genrsa -traditional -out key.pem 2048",
        "EC, ecparam -genkey -name prime256v1 -out key.pem",
        "EC, ecparam -genkey -name secp521r1 -noout -out key.pem"
    })
    void pkcs1AndSec1KeysAreRead(String algorithm, String generate) throws Exception {
        openssl(generate);
        openssl("req -x509 -key key.pem -subj /CN=n1 -out n1.pem");
        Path key = folder.resolve("key.pem");
        Path certificate = folder.resolve("n1.pem");
        assertThat(key).content().contains("BEGIN " + algorithm + " PRIVATE KEY");

        Pem.Identity identity = Pem.identity(certificate, key);
        Path converted = Files.writeString(folder.resolve("pkcs8.pem"), identity.keyText());
        assertThat(Pem.identity(certificate, converted).key().getAlgorithm()).isEqualTo(algorithm);

        openssl(generate);
        assertThatThrownBy(() -> Pem.identity(certificate, key)).hasMessageContaining("is not the key of");
    }

    private void openssl(String arguments) throws Exception {
        Process openssl = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertThat(openssl.waitFor()).as(output).isZero();
    }
}
