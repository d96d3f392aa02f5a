package io.statehouse.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.CountedLog;
import io.statehouse.node.TestNode;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Calls that wait for others look at the state when it has changed, so many of them cost a node no more than a few. */
class WaitingCallsTest {
    private static final int EACH = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String READS = "awaitReadable";

    private final CountedLog counted = CountedLog.of(SoloLog.open(
            new Member("n1", "", ""),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new Random(1)));

    @Test
    void callsThatWaitDoNotReadUntilTheirTurnComes() throws Exception {
        try (TestNode node = TestNode.start(Map.of(), counted.log());
                Rpc rpc = new Rpc(node.httpPort());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            JsonNode lease = rpc.call("lease.acquire", lease("h", 0));
            JsonNode claim = rpc.call("tools.claim", claim("h", 0));
            String approval =
                    Rpc.text(rpc.call("approval.request", "{\"action\":\"pay\",\"arguments\":{\"amount\":1}}"), "id");
            List<Future<JsonNode>> leases = new ArrayList<>();
            List<Future<JsonNode>> others = new ArrayList<>();
            long before = counted.calls(READS);
            for (int i = 0; i < EACH; i++) {
                String holder = "w" + i;
                leases.add(threads.submit(() -> {
                    JsonNode granted = rpc.call("lease.acquire", lease(holder, 60_000));
                    return rpc.call("lease.release", fence(granted));
                }));
                others.add(threads.submit(() -> rpc.call("tools.claim", claim(holder, 60_000))));
                others.add(threads.submit(
                        () -> rpc.call("approval.get", "{\"id\":\"" + approval + "\",\"wait_ms\":60000}")));
            }
            await().atMost(PATIENCE)
                    .until(() -> Rpc.text(rpc.call("lease.get", "{\"resource\":\"x\"}"), "waiting")
                                    .equals("" + EACH)
                            && counted.calls(READS) - before >= 4 * EACH);

            long waiting = counted.calls(READS);
            rpc.call("tools.claim", "{\"key\":\"short\",\"tool\":\"t\",\"input\":{},\"holder\":\"h\",\"ttl_ms\":1}");
            long applied = counted.log().cluster().applied().value();
            // The end of the claim is noted when the leader looks for such ends next.
            await().atMost(PATIENCE)
                    .until(() -> counted.log().cluster().applied().value() > applied);

            assertThat(counted.calls(READS) - waiting).isLessThan(3L * EACH);
            rpc.call(
                    "tools.finish",
                    "{\"key\":\"k\",\"token\":" + Rpc.text(claim, "token") + ",\"outcome\":\"succeeded\"}");
            rpc.call("approval.decide", "{\"id\":\"" + approval + "\",\"decision\":\"approved\",\"by\":\"ann\"}");
            rpc.call("lease.release", fence(lease));
            for (Future<JsonNode> other : others) {
                assertThat(Rpc.text(other.get(), "status")).isIn("succeeded", "approved");
            }
            for (Future<JsonNode> waited : leases) {
                assertThat(waited.get()).isNotNull();
            }
        }
    }

    @Test
    void pollIsRefusedWhenItsNodeStops() throws Exception {
        TestNode node = TestNode.start(Map.of(), counted.log());
        try (Rpc rpc = new Rpc(node.httpPort());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> poll;
            try (node) {
                long before = counted.calls(READS);
                poll = threads.submit(() -> rpc.error("runs.poll", "{\"agent\":\"a\",\"wait_ms\":600000}"));
                await().atMost(PATIENCE).until(() -> counted.calls(READS) > before);
            }

            assertThat(poll.get()).contains("this node is stopping");
        }
    }

    private static String lease(String holder, int waitMillis) {
        return "{\"resources\":[\"x\"],\"ttl_ms\":600000,\"holder\":\"" + holder + "\",\"wait_ms\":" + waitMillis + "}";
    }

    private static String fence(JsonNode granted) {
        String token = Rpc.text(
                Rpc.items(Objects.requireNonNull(Rpc.member(granted, "leases"))).get(0), "token");
        return "{\"fences\":[{\"resource\":\"x\",\"token\":" + token + "}]}";
    }

    private static String claim(String holder, int waitMillis) {
        return "{\"key\":\"k\",\"tool\":\"t\",\"input\":{},\"ttl_ms\":600000,\"holder\":\"" + holder + "\",\"wait_ms\":"
                + waitMillis + "}";
    }
}
