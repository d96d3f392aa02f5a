package io.statehouse.node.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A stream of commits whose bytes come on one thread while its handler answers on another. */
class ServedCallTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long TOO_MANY_BYTES = 1L << 40;

    private final NodeLimiters shares = NodeLimiters.of(NodeLimits.DEFAULT);
    private final CallBytes bytes =
            (CallBytes) CallBytes.factory(shares).newServerStreamTracer("CommitStream", new Metadata());
    private final Thread connection = new Thread(() -> bytes.inboundWireSize(TOO_MANY_BYTES));
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<String> heard = new CopyOnWriteArrayList<>();

    @Test
    void aStreamIsEndedForItsBytesWhileItsHandlerAnswers() throws Exception {
        Context context = bytes.filterContext(Context.ROOT);
        ServedCall<StreamedCommit, StreamedAnswer> call =
                context.call(() -> new ServedCall<>(new Transport(), Trace.NONE, new ServedCall.Count() {
                    @Override
                    public void onResponse() {}

                    @Override
                    public void ended(Status.Code code, long arrivedNanos) {
                        heard.add("ended " + code);
                    }
                }));
        call.charge(new ServedCall.Charge("token ada", shares.calls(), false, null));
        ServerCall.Listener<StreamedCommit> listener = call.listening(new ServerCall.Listener<>() {
            @Override
            public void onMessage(StreamedCommit commit) {
                call.sendMessage(StreamedAnswer.getDefaultInstance());
            }

            @Override
            public void onCancel() {
                heard.add("cancelled");
            }
        });

        listener.onMessage(StreamedCommit.getDefaultInstance());
        connection.join(SOON);
        listener.onMessage(StreamedCommit.getDefaultInstance());
        listener.onComplete();

        assertThat(sent).hasSize(2).first().isEqualTo("answer");
        assertThat(sent.getLast()).startsWith("UNAVAILABLE ").contains("streamedBytesUnderWayMax");
        assertThat(heard).as("some commits may have been applied").containsExactly("ended UNAVAILABLE", "cancelled");
        assertThat(shares.calls().taken()).isZero();
        assertThat(shares.streamedBytes().taken()).isZero();
    }

    /** The connection as gRPC has it: for one thread at a time. */
    private final class Transport extends ServerCall<StreamedCommit, StreamedAnswer> {
        @Override
        public void sendMessage(StreamedAnswer answer) {
            connection.start();
            await().atMost(SOON)
                    .until(() -> connection.getState() == Thread.State.BLOCKED
                            || connection.getState() == Thread.State.TERMINATED);
            sent.add("answer");
        }

        @Override
        public void close(Status status, Metadata trailers) {
            sent.add(status.getCode() + " " + status.getDescription());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<StreamedCommit, StreamedAnswer> getMethodDescriptor() {
            return CommitStreamServiceGrpc.getCommitStreamMethod();
        }
    }
}
