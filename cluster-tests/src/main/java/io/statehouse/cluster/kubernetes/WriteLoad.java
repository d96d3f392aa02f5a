package io.statehouse.cluster.kubernetes;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes numbered keys and prints each outcome. When a trigger file appears, it reads back every acknowledged write.
 *
 * <p>It is mounted into the server's image as one class file, so it can have no nested classes.
 */
public final class WriteLoad {
    private static final Path TRIGGER = Path.of("/tmp/check");
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String AGENT = "load";

    private WriteLoad() {}

    public static void main(String[] args) throws IOException {
        List<Long> acknowledged = new ArrayList<>();
        try (var client = StatehouseClient.connect(ClientOptions.fromEnvironment(System.getenv()))) {
            for (long n = 0; ; n++) {
                // Read before the write, so that an outage in progress is reported before the check.
                boolean isCheckDue = Files.deleteIfExists(TRIGGER);
                try {
                    client.put(AGENT, "k" + n, Json.of(n));
                    acknowledged.add(n);
                    print("written", n);
                } catch (StatehouseException e) {
                    print("failed", e);
                }
                if (isCheckDue) {
                    print(
                            "lost",
                            acknowledged.stream()
                                    .filter(key -> !isStoredOnce(client, key))
                                    .toList());
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private static boolean isStoredOnce(StatehouseClient client, long n) {
        var entry = client.get(AGENT, "k" + n);
        return entry.exists() && entry.version() == 1 && entry.require().longValue() == n;
    }

    private static void print(String event, Object detail) {
        System.out.println(event + " " + Instant.now().toEpochMilli() + " " + detail);
    }
}
