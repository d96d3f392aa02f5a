package io.statehouse.cluster.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.statehouse.cluster.Await;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.Consistency;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A caller on one connection that uses as much of one of a node's limits as it can, and holds on to it. */
public final class GreedyCaller implements AutoCloseable {
    public static final String NAMESPACE = "greedy";

    private static final Duration REFUSED_WITHIN = Duration.ofSeconds(60);
    private static final long NEVER_REACHED = Long.MAX_VALUE / 2;
    private static final int LARGE = 1_000_000;
    private static final int AT_ONCE = 100;

    /** Its staged transactions expire after this time, because nothing aborts them. */
    private static final long KEPT_SECONDS = 20;

    private final ManagedChannel connection;
    private final Channel channel;
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();

    /** The limits that it can exhaust. */
    public enum Limit {
        /** Reads that wait for a state that never arrives. */
        CALLS,
        /** Idle watches. */
        WATCHES,
        /** Transactions that are begun and never finished. */
        STAGED_TRANSACTIONS,
        /** Large commits that are never sent completely. */
        REQUEST_BYTES
    }

    private GreedyCaller(String address, @Nullable String token) {
        connection = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * Returns once the node refuses further requests.
     *
     * @param token a writer's token for {@link #NAMESPACE}, or null if the cluster requires none
     */
    public static GreedyCaller atLimit(String address, @Nullable String token, Limit limit) {
        var caller = new GreedyCaller(address, token);
        // Large requests are buffered in this process until the node reads them.
        int atOnce = limit == Limit.REQUEST_BYTES ? 1 : AT_ONCE;
        Await.until("a greedy caller is refused", REFUSED_WITHIN, () -> {
            for (int i = 0; i < atOnce; i++) {
                caller.take(limit);
            }
            return caller.refusals.get() > 0;
        });
        return caller;
    }

    private void take(Limit limit) {
        switch (limit) {
            case CALLS ->
                begin(
                        StatehouseServiceGrpc.getGetStateMethod(),
                        GetStateRequest.newBuilder()
                                .setNamespace(NAMESPACE)
                                .setAgentId("greedy")
                                .setKey("k")
                                .setOptions(ReadOptions.newBuilder()
                                        .setConsistency(Consistency.CONSISTENCY_AT_LEAST)
                                        .setAtLeastCommitTs(NEVER_REACHED))
                                .build());
            case WATCHES ->
                begin(
                        WatchServiceGrpc.getWatchMethod(),
                        WatchRequest.newBuilder().setNamespace(NAMESPACE).build());
            case STAGED_TRANSACTIONS ->
                begin(
                        StatehouseServiceGrpc.getBeginTransactionMethod(),
                        BeginTransactionRequest.newBuilder()
                                .setTimeoutMs(TimeUnit.SECONDS.toMillis(KEPT_SECONDS))
                                .build());
            // Sent as a stream, so that the request can stay incomplete.
            case REQUEST_BYTES ->
                begin(
                        StatehouseServiceGrpc.getCommitMethod().toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        largeCommit());
        }
    }

    private static CommitRequest largeCommit() {
        return CommitRequest.newBuilder()
                .setTransaction(Transaction.newBuilder()
                        .addOperations(TransactionOperation.newBuilder()
                                .setNamespace(NAMESPACE)
                                .setAgentId("greedy")
                                .setKey("k")
                                .setJson(ByteString.copyFromUtf8("\"" + "x".repeat(LARGE) + "\""))))
                .build();
    }

    private <Q extends MessageLite, R> void begin(MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.HOURS));
        begun.incrementAndGet();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                            refusals.incrementAndGet();
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING) {
            call.halfClose();
        }
    }

    @Override
    public String toString() {
        return begun + " begun, " + refusals + " refused";
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
