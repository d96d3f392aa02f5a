package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.node.EmbeddedStatehouse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Guarded calls when a quota is exhausted, or responses are slow. */
@Timeout(120)
class OverloadTest {
    private static final Guard KEYED = Guard.perKey(args -> args.text("invoice"));
    private static final EmbeddedStatehouse NODE = EmbeddedStatehouse.inMemory();

    private final Workers workers = new Workers(NODE, options -> options);
    private final StatehouseClient db = workers.db;
    private final Recorder recorder = workers.get("a");

    record Payment(String invoice) {}

    @AfterAll
    static void stop() {
        NODE.close();
    }

    @AfterEach
    void close() {
        workers.close();
    }

    @Test
    void resultThatFindsNoRoomIsStoredOnceThereIsSome() {
        String namespace = db.options().namespace();
        String receipt = "r".repeat(300_000);
        GuardedFunction<Payment, String> pay = recorder.guard("pay", KEYED, String.class, payment -> {
            exhaustReserve(0);
            return receipt;
        });

        assertThat(pay.apply(new Payment("A"))).isEqualTo(receipt);
        assertThat(status("pay/A")).isEqualTo("running");
        db.quotas().set(namespace, 0, 0, 0);
        recorder.close();

        assertThat(status("pay/A")).isEqualTo("succeeded");
    }

    @Test
    @Tag("cluster")
    void heartbeatsWithoutAResponseKeepRenewing() throws IOException {
        Duration ttl = Duration.ofSeconds(3);
        try (var relay = new Relay(NODE.address());
                var slow = connect(relay, Duration.ofMinutes(10));
                var worker = Recorder.builder(slow, "payables").lease(ttl).build()) {
            GuardedFunction<Payment, String> pay = worker.guard("pay", KEYED.claim(ttl), String.class, payment -> {
                relay.holdResponses();
                for (String agent : List.of("@workers", "@tool-claims")) {
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> db.scan(agent, "").stream().anyMatch(entry -> entry.version() >= 4));
                }
                relay.releaseResponses();
                return "paid";
            });

            assertThat(pay.apply(new Payment("A"))).isEqualTo("paid");
        }
    }

    @Test
    @Tag("cluster")
    void claimWithoutAResponseIsReleased() throws IOException {
        try (var relay = new Relay(NODE.address());
                var slow = connect(relay, Duration.ofSeconds(3));
                var worker = Recorder.builder(slow, "payables").build()) {
            // The connection must exist before the responses are lost.
            var _ = slow.get("any", "key");
            Guard losingResponses = KEYED.approval(args -> {
                relay.holdResponses();
                return false;
            });
            GuardedFunction<Payment, String> pay =
                    worker.guard("pay", losingResponses, String.class, payment -> fail("paid"));

            assertThatThrownBy(() -> pay.apply(new Payment("A")))
                    .isInstanceOf(StatehouseException.OutcomeUnknown.class);
            relay.releaseResponses();

            await().atMost(Duration.ofMinutes(1)).until(() -> status("pay/A").equals("failed"));
        }
    }

    private StatehouseClient connect(Relay relay, Duration callTimeout) {
        return StatehouseClient.connect(ClientOptions.of(relay.address())
                .namespace(db.options().namespace())
                .memberDiscovery(false)
                .callTimeout(callTimeout));
    }

    /** Claims calls, sets a quota while they run, and leaves less than 200 KB of the reserve for results. */
    private void exhaustReserve(int depth) {
        if (depth == 5) {
            db.quotas().set(db.options().namespace(), 1, 0, 0);
            await().until(() -> db.quotas().get(db.options().namespace()).isCounted());
            return;
        }
        db.agentLayer().tools("other").once("filler", Json.of(depth), () -> {
            exhaustReserve(depth + 1);
            return Json.of("x".repeat(800_000));
        });
    }

    private String status(String key) {
        return Trees.text(Trees.of(db.agentLayer().tools("").get(key)).getAsJsonObject(), "status");
    }
}
