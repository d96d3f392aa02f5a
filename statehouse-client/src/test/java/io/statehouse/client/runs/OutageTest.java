package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.node.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** While the cluster is unreachable, recording fails open, and guards and budgets fail closed. */
@Tag("cluster")
@Timeout(180)
class OutageTest {
    private static final Json HELLO =
            Json.parse("{\"role\":\"user\",\"parts\":[{\"type\":\"text\",\"content\":\"hello\"}]}");
    private static final ModelRequest REQUEST =
            new ModelRequest("m", null, List.of(HELLO), List.of(), Json.EMPTY_OBJECT);

    @Test
    void eventsAreBufferedButGuardedToolsDoNotRun() throws Exception {
        try (var cluster = EmbeddedCluster.start();
                var client = StatehouseClient.connect(
                        ClientOptions.of(cluster.addresses()).callTimeout(Duration.ofSeconds(2)));
                var recorder = Recorder.builder(client, "support")
                        .guard("refund", Guard.perCall())
                        .build();
                var unserved = Recorder.builder(client, "web")
                        .onMessage(Recorder.OnMessage.QUEUE)
                        .build()) {
            Run inQueue = unserved.open("queue", RunOptions.DEFAULT);
            assertThat(inQueue.modelCall(REQUEST).begin()).isNull();
            List<String> served = new CopyOnWriteArrayList<>();
            recorder.serve(ServeOptions.DEFAULT, next -> served.add(next.info().sessionId() + ": " + next.input()));
            Run interrupted = recorder.open("interrupted", RunOptions.DEFAULT);
            assertThat(interrupted.modelCall(REQUEST).begin()).isNull();
            cluster.stop(1);
            cluster.stop(2);
            Run run = recorder.run("s");
            var payments = new AtomicInteger();

            ModelCall call = run.modelCall(REQUEST);
            assertThat(call.begin()).isNull();
            assertThat(call.finish(new ModelReply(HELLO, HELLO, "m", new Usage(1, 1, 0, 0))))
                    .isNull();
            assertThatThrownBy(() -> run.callTool(
                            "c1", "refund", Json.EMPTY_OBJECT, any -> {}, () -> Json.of(payments.incrementAndGet())))
                    .isInstanceOf(StatehouseException.class);
            interrupted.fail(catchThrowableOfType(
                    StatehouseException.class,
                    () -> interrupted.callTool(
                            "c2", "refund", Json.EMPTY_OBJECT, any -> {}, () -> Json.of(payments.incrementAndGet()))));
            try (var budgeted =
                    Recorder.builder(client, "support").reserve("0.05").build()) {
                Run other = budgeted.run("t");
                var outage = catchThrowableOfType(
                        StatehouseException.class,
                        () -> other.modelCall(REQUEST).begin());
                assertThat(outage).isNotNull();
                inQueue.fail(outage);
                cluster.start(1);
                await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> {
                    List<String> types = new ArrayList<>();
                    new AgentCalls(client).readEvents("s", 0, (event, stored) -> types.add(event.type));
                    assertThat(types).containsExactly("user_message", "llm_request", "llm_response");
                    assertThat(served).contains("interrupted: hello");
                    assertThat(unserved.runs("queue"))
                            .extracting(RunInfo::status)
                            .containsExactly(RunInfo.Status.READY);
                });
            }
            assertThat(payments).hasValue(0);
        }
    }
}
