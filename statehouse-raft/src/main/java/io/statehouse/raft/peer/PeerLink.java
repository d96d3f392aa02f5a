package io.statehouse.raft.peer;

import io.statehouse.raft.ConnectionFailure;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.settings.RaftSettings;
import io.statehouse.raft.snapshot.FrameTimeout;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.FeatureLevel;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls of this member to other members, over the Raft port. */
public final class PeerLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** A leader that is gone without a word sends nothing more, and would be waited for for ever. */
    private static final Duration STALL_MAX = Duration.ofSeconds(60);

    private final UUID clusterId;
    private final MemberTls tls;
    private final PeerAddresses addresses = new PeerAddresses();
    private final Duration readTimeout;

    /** By where a member is; one that moved gets another. */
    private final ConcurrentMap<Member, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** By the id of each member that did not answer the last question: why. */
    private final ConcurrentMap<String, String> failures = new ConcurrentHashMap<>();

    /** A question for a number fails after the timeout, so that another member can be asked. */
    public PeerLink(UUID clusterId, MemberTls tls, Duration readTimeout) {
        this.clusterId = clusterId;
        this.tls = tls;
        this.readTimeout = readTimeout;
    }

    /** Where its questions go. */
    public PeerAddresses addresses() {
        return addresses;
    }

    /** Asks a leader for a log index that covers every commit acknowledged before. */
    public CompletableFuture<Long> readIndex(Member leader) {
        return send(leader, PeerMethods.READ_INDEX);
    }

    /** Asks a member for its clock, in milliseconds since 1970. */
    public CompletableFuture<Long> readClock(Member member) {
        return send(member, PeerMethods.READ_CLOCK);
    }

    /** Asks a member for the time that it goes by, in milliseconds since 1970; 0 when it does not know yet. */
    public CompletableFuture<Long> readAgreedTime(Member member) {
        return send(member, PeerMethods.READ_AGREED_TIME);
    }

    /** Asks a member whether a peer belongs to the cluster; only the leader answers. */
    public CompletableFuture<Boolean> readMembership(Member member, String peerId) {
        return send(member, PeerMethods.READ_MEMBERSHIP, PeerMethods.request(clusterId, peerId))
                .thenApply(result -> result == 1);
    }

    /** Tells a member where a peer is. False as long as it has not found the peer there; a member of an earlier release fails. */
    public CompletableFuture<Boolean> announce(Member member, AddressAnnouncement announcement) {
        return send(member, PeerMethods.ANNOUNCE, PeerMethods.request(clusterId, announcement.toText()))
                .thenApply(result -> result == 1);
    }

    /** Asks a member for the last log index that it has applied; one of an earlier release fails. */
    public CompletableFuture<Long> readApplied(Member member) {
        return send(member, PeerMethods.READ_APPLIED);
    }

    /** Asks a member for the highest feature level that it knows. One that does not know the question knows the first. */
    public CompletableFuture<Integer> readFeatureLevel(Member member) {
        return send(member, PeerMethods.READ_FEATURE_LEVEL)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture((long) FeatureLevel.FIRST)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(Math::toIntExact);
    }

    /** Returns a member's forwarding key, or 0 if the member runs an earlier release, which neither has nor checks one. */
    public CompletableFuture<Long> readForwardingKey(Member member) {
        return send(member, PeerMethods.READ_FORWARDING_KEY)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture(0L)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Sends a request to a member's scrubber and returns its response. */
    public CompletableFuture<byte[]> cleanUp(Member member, byte[] request) {
        return call(member, PeerMethods.CLEAN_UP, PeerMethods.request(clusterId, request), response -> response);
    }

    private CompletableFuture<Long> send(Member member, MethodDescriptor<byte[], byte[]> method) {
        return send(member, method, PeerMethods.request(clusterId));
    }

    private CompletableFuture<Long> send(Member member, MethodDescriptor<byte[], byte[]> method, byte[] request) {
        return call(member, method, request, PeerMethods::number);
    }

    private <T> CompletableFuture<T> call(
            Member member, MethodDescriptor<byte[], byte[]> method, byte[] request, Function<byte[], T> decode) {
        var result = new CompletableFuture<T>();
        var options = CallOptions.DEFAULT.withDeadlineAfter(readTimeout.toMillis(), TimeUnit.MILLISECONDS);
        Member present = addresses.current(member);
        ManagedChannel channel = channel(present);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<byte[]>() {
            @Override
            public void onNext(byte[] reply) {
                if (failures.remove(present.id()) != null) {
                    LOG.info("member {} is reachable again", present.id());
                }
                result.complete(decode.apply(reply));
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(translate(present, channel, failure));
            }

            @Override
            public void onCompleted() {
                // Without effect after a reply.
                result.completeExceptionally(
                        new LogException.Unavailable("the member ended the call without a response", null));
            }
        });
        return result;
    }

    /** What the asker is told: an answer that is a refusal as it came, and anything else with the member's name. */
    private Throwable translate(Member member, ManagedChannel channel, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (!ConnectionFailure.isOne(status)) {
            failures.remove(member.id());
            return failure;
        }
        String described = ConnectionFailure.describe(member, status);
        if (failures.put(member.id(), described) == null) {
            LOG.warn("{}", described);
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && channels.remove(member, channel)) {
            // A member that went away without closing its connections may be back at another address of the same
            // name, and TCP would not find out for many minutes. What is still under way here may end.
            channel.shutdown();
        }
        return new LogException.Unavailable(described, failure);
    }

    /** Whether a member has answered the last question. */
    public boolean isReached(String memberId) {
        return !failures.containsKey(memberId);
    }

    /** The text with a sentence for each member that did not answer the last question. */
    public String withFailures(String text) {
        return Stream.concat(Stream.of(text), new TreeMap<>(failures).values().stream())
                .collect(Collectors.joining("; "));
    }

    /**
     * Returns a blocking iterator over the frames of the leader's checkpoint.
     *
     * @param offer the encoded list of the files that this member already has
     */
    public FrameTimeout fetchSnapshot(Member leader, byte[] offer) {
        var call = channel(addresses.current(leader)).newCall(PeerMethods.FETCH_SNAPSHOT, CallOptions.DEFAULT);
        var frames = ClientCalls.blockingServerStreamingCall(call, PeerMethods.request(clusterId, offer));
        return new FrameTimeout(frames, call, STALL_MAX);
    }

    private ManagedChannel channel(Member member) {
        var channel = channels.computeIfAbsent(
                member,
                present -> tls.channel(present.raftAddress())
                        .intercept(PeerMethods.meantFor(present.id()))
                        .maxInboundMessageSize(RaftSettings.MESSAGE_BYTES_MAX)
                        .build());
        if (channel.getState(false) != ConnectivityState.READY) {
            // A member that comes back is reached at its second question at the latest, not when a backoff of up to
            // minutes ends. This also has its name resolved again.
            channel.resetConnectBackoff();
        }
        return channel;
    }

    @Override
    public void close() {
        Map.copyOf(channels).values().forEach(ManagedChannel::shutdownNow);
    }
}
