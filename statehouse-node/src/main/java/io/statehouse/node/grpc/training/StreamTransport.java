package io.statehouse.node.grpc.training;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.ReadStreamServiceGrpc;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.StreamedAnswer;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.StreamedReadAnswer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends commits and gets over the multiplexed streams, as the Java and Python clients do. Thread-safe. */
final class StreamTransport implements Transport {
    private static final int TIMEOUT_MILLIS = (int) GrpcTransport.TIMEOUT.toMillis();

    /** One commit in this many is sent as a batch. */
    private static final int BATCH_INTERVAL = 4;

    private final GrpcTransport node;
    private final StreamObserver<StreamedCommit> commits;
    private final StreamObserver<StreamedRead> reads;
    private final Map<Long, CompletableFuture<StatehouseError>> inFlight = new ConcurrentHashMap<>();
    private long lastNumber;

    /** Opens the streams, which end with their connections. Commits go to the leader, and all else to the node. */
    StreamTransport(GrpcTransport node, GrpcTransport leader) {
        this.node = node;
        commits = CommitStreamServiceGrpc.newStub(leader.channel())
                .commitStream(listener((StreamedAnswer response) -> end(response.getNumber(), response.getError())));
        reads = ReadStreamServiceGrpc.newStub(node.channel())
                .readStream(listener((StreamedReadAnswer response) -> end(response.getNumber(), response.getError())));
    }

    @Override
    public <Q extends Message> void call(MethodDescriptor<Q, ?> method, Q request) {
        var outcome = new CompletableFuture<StatehouseError>();
        if (!send(request, outcome)) {
            node.call(method, request);
            return;
        }
        StatehouseError error =
                outcome.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        if (!error.equals(StatehouseError.getDefaultInstance())) {
            throw new IllegalStateException(method.getBareMethodName() + " failed: " + error.getMessage());
        }
    }

    /** Returns false if no stream takes this kind of request. */
    private synchronized boolean send(Message request, CompletableFuture<StatehouseError> outcome) {
        long number = ++lastNumber;
        inFlight.put(number, outcome);
        var read = StreamedRead.newBuilder().setNumber(number).setTimeoutMs(TIMEOUT_MILLIS);
        switch (request) {
            case CommitRequest commit -> {
                var one = StreamedCommit.newBuilder()
                        .setNumber(number)
                        .setTimeoutMs(TIMEOUT_MILLIS)
                        .setCommit(commit);
                commits.onNext((number % BATCH_INTERVAL == 0
                                ? StreamedCommit.newBuilder().addBatch(one)
                                : one)
                        .build());
            }
            case GetStateRequest get -> reads.onNext(read.setGet(get).build());
            case GetStatesRequest states -> reads.onNext(read.setStates(states).build());
            default -> {
                inFlight.remove(number);
                return false;
            }
        }
        return true;
    }

    private void end(long number, StatehouseError error) {
        Objects.requireNonNull(inFlight.remove(number)).complete(error);
    }

    private <A> StreamObserver<A> listener(Consumer<A> onResponse) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                onResponse.accept(response);
            }

            @Override
            public void onError(Throwable failure) {
                inFlight.values().forEach(outcome -> outcome.completeExceptionally(failure));
            }

            @Override
            public void onCompleted() {
                onError(new IllegalStateException("the node ended the stream"));
            }
        };
    }
}
