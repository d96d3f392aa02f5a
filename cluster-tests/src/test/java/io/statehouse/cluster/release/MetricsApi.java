package io.statehouse.cluster.release;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Io;
import io.statehouse.cluster.Shell;
import io.statehouse.node.EmbeddedStatehouse;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists the metrics that a running node exports, with their types and labels.
 *
 * <p>A few metrics need followers or TLS. Their names come from the manual, which {@code MetricsPageTest} checks against a cluster.
 */
final class MetricsApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (statehouse_\\w+) (\\w+)$");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(statehouse_\\w+)\\{(.*)}");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern DOCUMENTED = Pattern.compile("(?m)^\\| `(statehouse_\\w+)` \\|");

    private MetricsApi() {}

    static SortedSet<String> facts(Path root) throws IOException {
        SortedSet<String> facts = new TreeSet<>();
        String page = scrapeAfterWork();
        TYPE.matcher(page).results().forEach(type -> facts.add(type.group(1) + ": " + type.group(2)));
        SAMPLE.matcher(page)
                .results()
                .forEach(sample -> LABEL.matcher(sample.group(2))
                        .results()
                        .forEach(label -> facts.add(sample.group(1) + ": label " + label.group(1))));
        DOCUMENTED
                .matcher(Files.readString(root.resolve("docs/monitoring.md")))
                .results()
                .forEach(row -> facts.add(row.group(1)));
        return facts;
    }

    /** Some metrics are registered on first use. */
    private static String scrapeAfterWork() throws IOException {
        Path data = Files.createTempDirectory("statehouse-metrics");
        try (var node = EmbeddedStatehouse.at(data);
                var client = StatehouseClient.connect(
                        ClientOptions.of(node.address()).callTimeout(TIMEOUT))) {
            client.quotas().set("default", 1 << 20, 100, 1000);
            long last = client.put("ada", "key", Json.of(1)).commitTs();
            try (var replay = client.replay(ReplayQuery.allNamespaces().to(last))) {
                replay.stream().forEach(event -> {});
            }
            Await.until("the usage is counted", TIMEOUT, () -> scrape(node).contains("statehouse_namespace_bytes{"));
            return scrape(node);
        } finally {
            Shell.delete(data);
        }
    }

    private static String scrape(EmbeddedStatehouse node) {
        return Io.read(() -> {
            try (var page = URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics")
                    .toURL()
                    .openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8);
            }
        });
    }
}
