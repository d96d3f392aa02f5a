package io.statehouse.raft.peer;

import io.statehouse.raft.Members;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.NodeCheck;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Serves other members' RPCs on the Raft port, and rejects calls to Ratis's own client services. */
public final class PeerService implements GrpcServices.Customizer, ServerInterceptor {
    /** Ratis's client services, which are not needed because entries are submitted in process. */
    private static final Set<String> CLOSED =
            Set.of("ratis.grpc.RaftClientProtocolService", "ratis.grpc.AdminProtocolService");

    private final Self self;
    private final Handlers handlers;
    private final List<ServerServiceDefinition> others;

    /** The identity of the serving member. */
    public record Self(UUID clusterId, String peerId, MemberTls tls) {}

    /**
     * The handlers that produce the responses.
     *
     * @param featureLevelMax the highest feature level that this member supports
     * @param isMember tests whether a peer is in this leader's configuration
     * @param takeAnnouncement receives a member's address and returns whether it has been verified
     * @param admit receives the id of a peer that asks to become a voter, and returns the status of its admission
     * @param flushIndex the last fsynced index of this member's log
     * @param appliedIndex the last index that this member has applied
     * @param currentTerm the latest term that this member knows
     * @param scrubber responds to the leader's requests about the disk cleanup after erasures
     * @param stopStatus tells other members whether they can count on this one when they stop
     * @param forwardingKey the secret with which other members authenticate to this member's API
     */
    public record Handlers(
            Supplier<CompletableFuture<Long>> confirmLeadership,
            BiConsumer<byte[], ServerCallStreamObserver<byte[]>> sendSnapshot,
            LongSupplier clock,
            LongSupplier agreedTime,
            Predicate<String> isMember,
            Predicate<AddressAnnouncement> takeAnnouncement,
            Function<String, CompletableFuture<String>> admit,
            LongSupplier flushIndex,
            LongSupplier appliedIndex,
            LongSupplier currentTerm,
            UnaryOperator<byte[]> scrubber,
            Supplier<byte[]> stopStatus,
            int featureLevelMax,
            long forwardingKey) {}

    public PeerService(Self self, Handlers handlers, List<ServerServiceDefinition> others) {
        this.self = self;
        this.handlers = handlers;
        this.others = others;
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        builder.intercept(new CorrectedResponses(
                new DeposedLeaders(handlers.currentTerm),
                new FlushedAppends(handlers.flushIndex, FlushedAppends.POLLS_MAX)));
        builder.intercept(new PeerMessageCheck(self.peerId));
        // Interceptors run in reverse order of registration, so the certificate check runs first.
        builder.intercept(this);
        builder.addService(definition());
        others.forEach(builder::addService);
        return self.tls.guard(builder);
    }

    private ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(PeerMethods.SERVICE)
                .addMethod(PeerMethods.READ_INDEX, unary((request, reply) -> respondAsLeader(reply, index -> index)))
                .addMethod(PeerMethods.FETCH_SNAPSHOT, ServerCalls.asyncServerStreamingCall(this::fetchSnapshot))
                .addMethod(PeerMethods.READ_CLOCK, number(handlers.clock))
                .addMethod(PeerMethods.READ_AGREED_TIME, number(handlers.agreedTime))
                .addMethod(PeerMethods.READ_APPLIED, number(handlers.appliedIndex))
                .addMethod(PeerMethods.READ_FEATURE_LEVEL, number(() -> handlers.featureLevelMax))
                .addMethod(PeerMethods.READ_FORWARDING_KEY, number(() -> handlers.forwardingKey))
                .addMethod(PeerMethods.READ_MEMBERSHIP, unary(this::readMembership))
                .addMethod(PeerMethods.ANNOUNCE, unary(this::takeAnnouncement))
                .addMethod(PeerMethods.ADMIT, unary(this::admit))
                .addMethod(PeerMethods.CLEAN_UP, unary(this::cleanUp))
                .addMethod(PeerMethods.READ_STOP_STATUS, unary((request, reply) -> readStopStatus(reply)))
                .build();
    }

    /** Returns a unary handler that rejects members of other clusters. */
    private ServerCallHandler<byte[], byte[]> unary(ServerCalls.UnaryMethod<byte[], byte[]> method) {
        return ServerCalls.asyncUnaryCall((request, reply) -> {
            if (!isUnknownMember(request, reply)) {
                method.invoke(request, reply);
            }
        });
    }

    private ServerCallHandler<byte[], byte[]> number(LongSupplier handler) {
        return unary((request, reply) -> sendNumber(reply, handler.getAsLong()));
    }

    private static void sendNumber(StreamObserver<byte[]> reply, long number) {
        reply.onNext(PeerMethods.number(number));
        reply.onCompleted();
    }

    private void cleanUp(byte[] request, StreamObserver<byte[]> reply) {
        reply.onNext(handlers.scrubber.apply(PeerMethods.payload(request)));
        reply.onCompleted();
    }

    private void readStopStatus(StreamObserver<byte[]> reply) {
        reply.onNext(handlers.stopStatus.get());
        reply.onCompleted();
    }

    private void readMembership(byte[] request, StreamObserver<byte[]> reply) {
        respondAsLeader(reply, index -> handlers.isMember.test(PeerMethods.text(request)) ? 1 : 0);
    }

    private void takeAnnouncement(byte[] request, StreamObserver<byte[]> reply) {
        var announcement = AddressAnnouncement.parse(PeerMethods.text(request));
        if (!isOtherNode(announcement.member().id(), reply)) {
            sendNumber(reply, handlers.takeAnnouncement.test(announcement) ? 1 : 0);
        }
    }

    private void admit(byte[] request, StreamObserver<byte[]> reply) {
        String peerId = PeerMethods.text(request);
        if (!isOtherNode(Members.name(peerId), reply)) {
            var _ = handlers.admit.apply(peerId).thenAccept(status -> {
                reply.onNext(status.getBytes(StandardCharsets.UTF_8));
                reply.onCompleted();
            });
        }
    }

    /** Fails the call and returns true if the caller's certificate does not name the node. */
    private static boolean isOtherNode(String nodeId, StreamObserver<byte[]> reply) {
        Set<String> nodes = NodeCheck.nodes();
        boolean isOther = nodes != null && !nodes.contains(nodeId);
        if (isOther) {
            reply.onError(Status.PERMISSION_DENIED
                    .withDescription("the caller's certificate is not that of node " + nodeId)
                    .asRuntimeException());
        }
        return isOther;
    }

    private void respondAsLeader(StreamObserver<byte[]> reply, LongUnaryOperator handler) {
        var _ = handlers.confirmLeadership.get().whenComplete((index, failure) -> {
            if (failure != null) {
                reply.onError(Status.FAILED_PRECONDITION
                        .withDescription(RatisFailures.waiting(failure).getMessage())
                        .asRuntimeException());
            } else {
                sendNumber(reply, handler.applyAsLong(index));
            }
        });
    }

    private void fetchSnapshot(byte[] request, StreamObserver<byte[]> reply) {
        if (!isUnknownMember(request, reply)) {
            handlers.sendSnapshot.accept(PeerMethods.payload(request), (ServerCallStreamObserver<byte[]>) reply);
        }
    }

    private boolean isUnknownMember(byte[] request, StreamObserver<byte[]> reply) {
        boolean isStranger = !PeerMethods.isFrom(request, self.clusterId);
        if (isStranger) {
            reply.onError(Status.PERMISSION_DENIED
                    .withDescription("this member belongs to cluster " + self.clusterId)
                    .asRuntimeException());
        }
        return isStranger;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Status refusal = refusal(call.getMethodDescriptor().getServiceName(), headers.get(PeerMethods.MEMBER));
        if (refusal != null) {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }

    private @Nullable Status refusal(@Nullable String service, @Nullable String addressedTo) {
        if (service != null && CLOSED.contains(service)) {
            return Status.PERMISSION_DENIED.withDescription("this service is not available over the network");
        }
        String own = Members.name(self.peerId);
        return addressedTo == null || addressedTo.equals(own)
                ? null
                : Status.FAILED_PRECONDITION.withDescription(
                        "the member at this address is " + own + ", not " + addressedTo);
    }
}
