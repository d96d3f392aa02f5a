package io.statehouse.node.grpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.admin.VerifyService;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.VerifyResponse;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VerifyStreamTest {
    private static final CallContext OPERATOR = new CallContext(
            new Authority("", "", "", new AccessPolicy.Arrival("Verify", null, "", Trace.NONE)),
            CallContext.Hop.FREE,
            Long.MAX_VALUE);

    /** Whoever begins proofs and takes nothing would keep both places that there are. */
    @Test
    void aProofWhoseReaderTakesNothingLeavesItsPlace() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        try (var log = SoloLog.open(new Member("n1", "", ""), state, Clock.systemUTC(), new Random(1))) {
            log.start();
            var service = service(log);
            for (int i = 0; i < 4; i++) {
                var reader = new Reader(false);
                new VerifyStream(reader, service.begin(OPERATOR, CommitTs.ZERO), Duration.ofMillis(1), Runnable::run)
                        .start();

                assertThat(reader.end.join().getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                assertThat(reader.end.join()).hasMessageContaining("the verification was not finished");
            }
        }
    }

    /** Whoever is sent no verdict and no end would wait for ever. */
    @Test
    void aProofWhoseVerdictIsRefusedEndsItsCall() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        try (var log = SoloLog.open(new Member("n1", "", ""), state, Clock.systemUTC(), new Random(1))) {
            log.start();
            var service = service(log);
            for (int i = 0; i < 4; i++) {
                var reader = new Reader(true);
                new VerifyStream(reader, service.begin(OPERATOR, CommitTs.ZERO), Duration.ofMinutes(1), Runnable::run)
                        .start();

                assertThat(reader.end).isCompleted();
                assertThat(reader.end.join()).hasMessageContaining("answerBytesMax");
            }
        }
    }

    private static VerifyService service(ReplicatedLog log) {
        return new VerifyService(
                new StateService.Node(log, AccessPolicy.OPEN, new LimitGuard(Limits.DEFAULT), DiskGauge.of(null, 0)));
    }

    /** Ready always or never, and without room for a verdict. */
    private static final class Reader extends ServerCallStreamObserver<VerifyResponse> {
        private final CompletableFuture<StatusRuntimeException> end = new CompletableFuture<>();
        private final boolean isReady;

        private Reader(boolean isReady) {
            this.isReady = isReady;
        }

        @Override
        public void onError(Throwable failure) {
            end.complete((StatusRuntimeException) failure);
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onNext(VerifyResponse response) {
            if (response.hasVerdict()) {
                throw Refusals.overloaded("answerBytesMax", 1, 2);
            }
        }

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean isEnabled) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }
}
