package io.statehouse.raft.peer;

import io.statehouse.raft.ConnectionFailure;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.settings.RaftSettings;
import io.statehouse.raft.snapshot.FrameTimeout;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.FeatureLevel;
import java.nio.charset.StandardCharsets;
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

/** The client for this member's RPCs to other members on the Raft port. */
public final class PeerLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** The snapshot stream's idle timeout. Without it, a leader that vanished would be awaited forever. */
    private static final Duration STALL_MAX = Duration.ofSeconds(60);

    private final UUID clusterId;
    private final MemberTls tls;
    private final PeerAddresses addresses = new PeerAddresses();
    private final Duration readTimeout;

    /** Channels by member address; a member that moves gets a new channel. */
    private final ConcurrentMap<Member, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** The cause of the failure, by member id, for each member that did not respond to the last request. */
    private final ConcurrentMap<String, String> failures = new ConcurrentHashMap<>();

    /** Creates a link whose unary calls fail after {@code readTimeout}, so that another member can be tried. */
    public PeerLink(UUID clusterId, MemberTls tls, Duration readTimeout) {
        this.clusterId = clusterId;
        this.tls = tls;
        this.readTimeout = readTimeout;
    }

    /** Returns the addresses that requests are sent to. */
    public PeerAddresses addresses() {
        return addresses;
    }

    /** Requests a read index from the leader, which covers every commit acknowledged before the request. */
    public CompletableFuture<Long> readIndex(Member leader) {
        return send(leader, PeerMethods.READ_INDEX);
    }

    /** Requests a member's clock, in milliseconds since the epoch. */
    public CompletableFuture<Long> readClock(Member member) {
        return send(member, PeerMethods.READ_CLOCK);
    }

    /** Requests a member's agreed time, in milliseconds since the epoch; 0 if it has none yet. */
    public CompletableFuture<Long> readAgreedTime(Member member) {
        return send(member, PeerMethods.READ_AGREED_TIME);
    }

    /** Asks a member whether a peer belongs to the cluster. Fails unless that member is the leader. */
    public CompletableFuture<Boolean> readMembership(Member member, String peerId) {
        return send(member, PeerMethods.READ_MEMBERSHIP, PeerMethods.request(clusterId, peerId))
                .thenApply(result -> result == 1);
    }

    /**
     * Announces a peer's address to a member, and returns whether the member has verified it. Fails if the member runs
     * an earlier release.
     */
    public CompletableFuture<Boolean> announce(Member member, AddressAnnouncement announcement) {
        return send(member, PeerMethods.ANNOUNCE, PeerMethods.request(clusterId, announcement.toText()))
                .thenApply(result -> result == 1);
    }

    /** Asks a member to admit a peer, and returns the status, which is empty unless that member is the leader. */
    public CompletableFuture<String> requestAdmission(Member member, String peerId) {
        return call(
                member,
                PeerMethods.ADMIT,
                PeerMethods.request(clusterId, peerId),
                status -> new String(status, StandardCharsets.UTF_8));
    }

    /** Requests a member's last applied log index. Fails if the member runs an earlier release. */
    public CompletableFuture<Long> readApplied(Member member) {
        return send(member, PeerMethods.READ_APPLIED);
    }

    /** Requests a member's highest supported feature level. A member without this RPC supports only the first. */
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

    /** Requests a member's encoded stop status, which is empty if the member runs an earlier release. */
    public CompletableFuture<byte[]> readStopStatus(Member member) {
        return call(member, PeerMethods.READ_STOP_STATUS, PeerMethods.request(clusterId), response -> response)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture(new byte[0])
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
                // No effect if a response has arrived.
                result.completeExceptionally(
                        new LogException.Unavailable("the member ended the call without a response", null));
            }
        });
        return result;
    }

    /** Passes an error response through, and turns a connection failure into an exception that names the member. */
    private Throwable translate(Member member, ManagedChannel channel, Throwable failure) {
        Status status = Status.fromThrowable(failure);
        if (!ConnectionFailure.isConnectionFailure(status)) {
            failures.remove(member.id());
            return failure;
        }
        String described = ConnectionFailure.describe(member, status);
        if (failures.put(member.id(), described) == null) {
            LOG.warn("{}", described);
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && channels.remove(member, channel)) {
            // A member that vanished without closing its connections may be back at another address under the same
            // name, and TCP would take many minutes to notice. Calls in flight may still finish.
            channel.shutdown();
        }
        return new LogException.Unavailable(described, failure);
    }

    /** Returns whether the member responded to the last request. */
    public boolean isReached(String memberId) {
        return !failures.containsKey(memberId);
    }

    /** Appends a description of each member that did not respond to the last request. */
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
                        .intercept(PeerMethods.addressedTo(present.id()))
                        .maxInboundMessageSize(RaftSettings.MESSAGE_BYTES_MAX)
                        .build());
        if (channel.getState(false) != ConnectivityState.READY) {
            // Reach a restarted member by the second request at the latest, instead of after a backoff of up to
            // minutes. This also resolves its name again.
            channel.resetConnectBackoff();
        }
        return channel;
    }

    @Override
    public void close() {
        Map.copyOf(channels).values().forEach(ManagedChannel::shutdownNow);
    }
}
