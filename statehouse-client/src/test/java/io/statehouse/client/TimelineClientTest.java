package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.stub.StreamObserver;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.CreateTimelineResponse;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimelineClientTest {
    /** Makes timelines and knows none. */
    private static final class ForgetfulNode extends TimelineServiceGrpc.TimelineServiceImplBase {
        @Override
        public void createTimeline(CreateTimelineRequest request, StreamObserver<CreateTimelineResponse> answer) {
            answer.onNext(CreateTimelineResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    @Test
    void aTimelineThatWasMadeAndCannotBeReadIsNotCalledUndone() throws IOException {
        var server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(new ForgetfulNode())
                .build()
                .start();
        var options = ClientOptions.of("127.0.0.1:" + server.getPort())
                .memberDiscovery(false)
                .callTimeout(Duration.ofSeconds(5));

        try (var client = StatehouseClient.connect(options)) {
            assertThatExceptionOfType(StatehouseException.OutcomeUnknown.class)
                    .isThrownBy(() -> client.timelines().create("try"))
                    .withMessageStartingWith("timeline try was created, but reading it back failed");
        } finally {
            server.shutdownNow();
        }
    }
}
