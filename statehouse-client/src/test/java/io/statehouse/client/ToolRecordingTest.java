package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Recording the outcome of a tool call outlasts an outage that is longer than the call timeout. */
class ToolRecordingTest {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    @Test
    void outcomeIsRetriedForTheLengthOfTheClaim() throws IOException {
        var ledger = new Ledger();
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(ledger)
                .build()
                .start();
        try (var client = StatehouseClient.connect(FakeCluster.patient("127.0.0.1:" + server.getPort()))) {
            // Opens the connection, which may take longer than the short timeout.
            client.agentLayer().execute("tools.renew", Map.of());
            Tools tools = client.withTimeout(CALL_TIMEOUT).agentLayer().tools("worker");

            Json result = tools.once("send", Json.NULL, () -> {
                ledger.upAgainNanos =
                        System.nanoTime() + CALL_TIMEOUT.plusMillis(300).toNanos();
                return Json.of("sent");
            });

            assertThat(result).isEqualTo(Json.of("sent"));
            assertThat(ledger.served).contains("tools.finish");
        } finally {
            server.shutdownNow();
        }
    }

    /** Grants every claim, and is unavailable until a given time. */
    private static final class Ledger extends AgentServiceGrpc.AgentServiceImplBase {
        final List<String> served = new CopyOnWriteArrayList<>();
        volatile long upAgainNanos = System.nanoTime();

        @Override
        public void execute(AgentRequest request, StreamObserver<AgentResponse> response) {
            if (System.nanoTime() - upAgainNanos < 0) {
                response.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            served.add(request.getMethod());
            response.onNext(AgentResponse.newBuilder()
                    .setResult(ByteString.copyFromUtf8(
                            "{\"key\":\"k\",\"tool\":\"send\",\"status\":\"running\",\"attempt\":1,"
                                    + "\"holder\":\"worker\",\"output\":null,\"token\":1}"))
                    .build());
            response.onCompleted();
        }
    }
}
