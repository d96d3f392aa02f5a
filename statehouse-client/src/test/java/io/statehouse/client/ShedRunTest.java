package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.ModelRequest;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunOptions;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new run on a node that sheds all new work. */
@Tag("cluster")
class ShedRunTest {
    private static final Json QUESTION = Json.parse("{\"role\": \"user\", \"parts\": []}");

    private static final class Overloaded extends AgentServiceGrpc.AgentServiceImplBase {
        @Override
        public void query(AgentRequest request, StreamObserver<AgentResponse> observer) {
            observer.onError(FakeNode.error(ErrorCode.KEY_NOT_FOUND, "no such session", Map.of()));
        }

        @Override
        public void execute(AgentRequest request, StreamObserver<AgentResponse> observer) {
            observer.onError(FakeNode.error(
                    ErrorCode.OVERLOADED, "busy", Map.of("limit", "newWorkWaitMillisMax", "retry_after_ms", "1")));
        }
    }

    @Test
    void guardedRunIsRefusedBeforeItsModelCall() throws IOException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Overloaded())
                .build()
                .start();
        var options = ClientOptions.of("127.0.0.1:" + node.getPort())
                .memberDiscovery(false)
                .callTimeout(Duration.ofSeconds(10));
        try (var client = StatehouseClient.connect(options);
                var recorder = Recorder.builder(client, "payables")
                        .guard("pay", Guard.perKey(arguments -> arguments.text("invoice")))
                        .build()) {
            var request = new ModelRequest("m", null, List.of(QUESTION), List.of(), Json.EMPTY_OBJECT);

            Runnable start = () -> recorder.open(UUID.randomUUID().toString(), RunOptions.DEFAULT)
                    .modelCall(request)
                    .begin();
            List<CompletableFuture<Void>> waiting = Stream.generate(
                            () -> CompletableFuture.runAsync(start, task -> new Thread(task).start()))
                    .limit(64)
                    .toList();

            await().untilAsserted(
                            () -> assertThatThrownBy(client::requireCapacity).isNotNull());
            assertThatThrownBy(start::run).hasMessageContaining("64 calls already wait");
            for (CompletableFuture<Void> run : waiting) {
                assertThatThrownBy(run::join)
                        .cause()
                        .isInstanceOfSatisfying(
                                StatehouseException.Unavailable.class,
                                shed -> assertThat(shed.isOverloaded()).isTrue())
                        .hasMessageContaining("the cluster is overloaded");
            }
            await().untilAsserted(client::requireCapacity);
        } finally {
            node.shutdownNow();
        }
    }
}
