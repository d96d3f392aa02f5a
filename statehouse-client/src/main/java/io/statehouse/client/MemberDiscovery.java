package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.statehouse.proto.v1.ClusterMember;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Discovers the addresses of other members, so that a client survives the loss of all its configured nodes.
 *
 * <p>Each search runs in the background on a new thread. An advertised address may be unreachable from this client or
 * lead to a different host, so it is used only if the expected member of the same cluster responds there.
 */
final class MemberDiscovery {
    /** Interval between searches. Only a response triggers a search, so an idle client does not search. */
    static final Duration EVERY = Duration.ofMinutes(1);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Initial backoff after a search in which a node was slow or down. It doubles up to {@link #EVERY}, because some
     * addresses never respond.
     */
    private static final Duration RETRY_FIRST = Duration.ofSeconds(1);

    /** Failures that are retried early. A denial is not, because each one is written to the audit log. */
    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAVAILABLE, Status.Code.RESOURCE_EXHAUSTED);

    private final Failover failover;
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());
    private volatile long retryNanos = RETRY_FIRST.toNanos();
    private boolean isClosed;

    MemberDiscovery(Failover failover) {
        this.failover = failover;
    }

    /** Starts a search if one is due. Called for every response. */
    void onResponse(NodeAddress endpoint) {
        long now = System.nanoTime();
        long due = dueNanos.get();
        if (now - due >= 0 && dueNanos.compareAndSet(due, now + EVERY.toNanos())) {
            var search = new Thread(() -> searchAndReschedule(endpoint), "statehouse-client-members");
            search.setDaemon(true);
            search.start();
        }
    }

    /** Lets no further probe start. Closing the connections then cancels those in flight, before their threads stop. */
    synchronized void close() {
        isClosed = true;
    }

    private void searchAndReschedule(NodeAddress known) {
        long pause = retryNanos;
        if (search(known)) {
            retryNanos = RETRY_FIRST.toNanos();
        } else {
            retryNanos = Math.min(2 * pause, EVERY.toNanos());
            dueNanos.set(System.nanoTime() + pause);
        }
    }

    /** Probes the members, and returns false if any probe failed transiently. */
    private boolean search(NodeAddress known) {
        Probe probe = probe(known);
        GetClusterStatusResponse cluster = probe.status();
        if (cluster == null) {
            return probe.isFinal();
        }
        boolean isComplete = true;
        List<NodeAddress> found = new ArrayList<>();
        for (ClusterMember member : cluster.getMembersList()) {
            NodeAddress endpoint = endpoint(member);
            if (endpoint == null || failover.leader().isConfigured(endpoint)) {
                continue;
            }
            Probe own = probe(endpoint);
            isComplete &= own.isFinal();
            // Keep a known member that is briefly slow or down: it is still needed if the configured nodes fail.
            if (own.isFinal() ? own.shows(member, cluster) : failover.leader().isDiscovered(endpoint)) {
                found.add(endpoint);
            } else if (!failover.leader().hasReached(endpoint)) {
                failover.connections().drop(endpoint);
            }
        }
        failover.leader().discovered(found);
        return isComplete;
    }

    private static @Nullable NodeAddress endpoint(ClusterMember member) {
        try {
            NodeAddress endpoint = NodeAddress.parse(member.getApiAddress());
            // gRPC would log a name that does not resolve.
            var _ = InetAddress.getByName(endpoint.host());
            return endpoint;
        } catch (IllegalArgumentException | UnknownHostException e) {
            return null;
        }
    }

    private Probe probe(NodeAddress endpoint) {
        try {
            return new Probe(requestStatus(endpoint).get(), true);
        } catch (ExecutionException | InterruptedException | IllegalStateException e) {
            // The node is down, the token lacks permission, or the client was closed.
            return new Probe(null, !TRANSIENT.contains(Status.fromThrowable(e).getCode()));
        }
    }

    /** Requests a node's status directly, so that the application's observer and executor do not see the call. */
    private synchronized Future<GetClusterStatusResponse> requestStatus(NodeAddress endpoint) {
        if (isClosed) {
            throw new IllegalStateException("the client is closed");
        }
        CallOptions options = CallOptions.DEFAULT
                .withExecutor(Runnable::run)
                .withDeadlineAfter(RESPONSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        return ClientCalls.futureUnaryCall(
                failover.connections().to(endpoint).newCall(ClusterServiceGrpc.getGetClusterStatusMethod(), options),
                GetClusterStatusRequest.getDefaultInstance());
    }

    /** The status of a node, or null if the probe failed. {@code isFinal} is false for a transient failure. */
    private record Probe(@Nullable GetClusterStatusResponse status, boolean isFinal) {
        boolean shows(ClusterMember member, GetClusterStatusResponse cluster) {
            return status != null
                    && status.getClusterId().equals(cluster.getClusterId())
                    && status.getNodeId().equals(member.getNodeId());
        }
    }
}
