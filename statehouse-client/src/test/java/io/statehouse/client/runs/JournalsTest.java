package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedStatehouse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class JournalsTest {
    private static final int EVENT_BYTES = 100_000;

    private static EmbeddedStatehouse node;
    private static StatehouseClient client;

    @BeforeAll
    static void start() {
        node = EmbeddedStatehouse.inMemory();
        client = StatehouseClient.connect(ClientOptions.of(node.address()).callTimeout(Duration.ofMinutes(1)));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void leastRecentlyUsedLogsAreDroppedBeyondTheByteLimit() {
        Journals journals = journals(5 * EVENT_BYTES / 2);
        for (String session : List.of("old", "middle", "new")) {
            append(journals.get(session), "note");
        }

        assertThat(journals.get("new").size()).isGreaterThan(EVENT_BYTES);
        assertThat(journals.get("middle").size()).isGreaterThan(EVENT_BYTES);
        Journal old = journals.get("old");
        assertThat(old.size()).isZero();
        old.catchUp(true);
        assertThat(old.log().has("note")).isTrue();
    }

    @Test
    void bufferedWritesOfAnEvictedJournalAreKept() {
        Journals journals = journals(Long.MAX_VALUE);
        Journal evicted = journals.get("s");
        IntStream.range(0, 300).forEach(index -> journals.get("other-" + index));
        Journal current = journals.get("s");
        assertThat(current).isNotSameAs(evicted);

        // Holding this lock keeps the retry thread from ending the simulated outage.
        synchronized (journals) {
            journals.defer(evicted, 0);
            append(evicted, "first");
            append(current, "second");
        }
        journals.close();
        journals.flush();

        List<String> keys = new ArrayList<>();
        new AgentCalls(client).readEvents("s", 0, (event, stored) -> keys.add(event.key()));
        assertThat(keys).containsExactly("first", "second");
    }

    private static Journals journals(long cachedBytesMax) {
        var settings = new Settings(
                new AgentCalls(client),
                "support",
                Map.of(),
                Map.of(),
                null,
                (model, usage) -> null,
                new Masker(Secrets::mask),
                false,
                Duration.ofSeconds(15),
                "supersede",
                null);
        return new Journals(settings, cachedBytesMax);
    }

    private static void append(Journal journal, String key) {
        var fields = Trees.object("text", "x".repeat(EVENT_BYTES));
        journal.append(new Write(List.of(RunEvent.of("gap", key, new Lane("support", null), null, fields))));
    }
}
