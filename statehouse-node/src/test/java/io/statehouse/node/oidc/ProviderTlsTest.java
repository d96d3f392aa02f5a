package io.statehouse.node.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.statehouse.node.config.NodeOidc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProviderTlsTest {
    private static final String PASSWORD = "changeit";

    @Test
    void privateCaIsTrustedOnlyIfConfigured(@TempDir Path directory) throws Exception {
        KeyStore store = selfSigned(directory.resolve("store.p12"));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        String issuer = "https://127.0.0.1:" + server.getAddress().getPort();
        // One document serves as both the discovery document and the key set.
        String document = "{\"issuer\":\"@\",\"jwks_uri\":\"@/keys\",\"keys\":[]}".replace("@", issuer);
        server.createContext("/", exchange -> MockIssuer.respond(exchange, 200, document));
        server.start();
        try (var trusting = client(issuer, List.of((X509Certificate) store.getCertificate("id")));
                var other = client(issuer, List.of())) {
            assertThat(trusting.fetch().issuer()).isEqualTo(issuer);
            assertThatThrownBy(other::fetch).hasMessageContaining("set oidc.ca");
        } finally {
            server.stop(0);
        }
    }

    private static ProviderClient client(String issuer, List<X509Certificate> authorities) {
        var client = new NodeOidc.Client(MockIssuer.CLIENT_ID, "");
        return new ProviderClient(
                new NodeOidc(issuer, client, client, "openid", Set.of(), "email", "groups", Map.of(), authorities));
    }

    private static KeyStore selfSigned(Path file) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> command = new ArrayList<>(List.of(keytool, "-genkeypair", "-alias", "id", "-keyalg", "EC"));
        command.addAll(List.of("-dname", "CN=id", "-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", file.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }
}
