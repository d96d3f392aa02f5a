package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.Tls;
import io.statehouse.client.TokenGrant;
import io.statehouse.client.WatchQuery;
import io.statehouse.cluster.Certificates;
import io.statehouse.cluster.SingleNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running client picks up renewed token, CA and certificate files. */
@Tag("cluster")
class ClientRenewalCase {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String BOOTSTRAP = "b".repeat(40);
    private static final List<TokenGrant> WRITER = List.of(new TokenGrant("writer", "default"));

    @Test
    void writesAndAWatchSurviveRenewal(@TempDir Path directory) throws Exception {
        Certificates.in(directory.resolve("old")).node("n1").client("ada");
        Certificates.in(directory.resolve("new")).node("n1").client("ada");
        Path link = Files.createSymbolicLink(directory.resolve("mounted"), directory.resolve("old"));
        Certificates mounted = Certificates.in(link);
        Map<String, String> settings = new HashMap<>(mounted.api("n1"));
        settings.putAll(Map.of(
                "STATEHOUSE_TLS_CLIENT_AUTH",
                "true",
                "STATEHOUSE_AUTH",
                "true",
                "STATEHOUSE_AUTH_BOOTSTRAP",
                BOOTSTRAP));
        Access tls = Access.of(new Tls(mounted.authority(), mounted.certificate("ada"), mounted.key("ada")));
        try (var node = SingleNode.in(directory.resolve("node"), settings).found();
                var admin = connect(node, tls.token(BOOTSTRAP))) {
            Path token =
                    Files.writeString(directory.resolve("token"), admin.access().createToken("first", WRITER));
            try (var client = connect(node, tls.tokenOf(token));
                    var watch = client.watch(WatchQuery.of("ada").from(1))) {
                // Writes in quick succession share a stream, which was opened with the first token.
                int before = write(client);
                for (int i = 0; i < before; i++) {
                    assertThat(watch.poll(PATIENCE)).isNotNull();
                }

                Files.writeString(token, admin.access().createToken("second", WRITER));
                admin.access().revokeToken("first");
                int after = write(client);
                for (int i = 0; i < after; i++) {
                    assertThat(watch.poll(PATIENCE)).isNotNull();
                }

                Files.writeString(token, "");
                node.node().kill();
                Files.delete(link);
                Files.createSymbolicLink(link, directory.resolve("new"));
                node.restart();
                client.put("ada", "k", Json.of("renewed"));
                assertThat(watch.poll(PATIENCE)).isNotNull();
                assertThat(client.get("ada", "k"))
                        .extracting(entry -> entry.version())
                        .isEqualTo(before + after + 1L);
            }
        }
    }

    private static int write(StatehouseClient client) {
        int count = 30;
        for (int i = 0; i < count; i++) {
            client.put("ada", "k", Json.of(i));
        }
        return count;
    }

    private static StatehouseClient connect(SingleNode node, Access access) {
        return StatehouseClient.connect(
                ClientOptions.of(node.node().api()).access(access).callTimeout(PATIENCE));
    }
}
