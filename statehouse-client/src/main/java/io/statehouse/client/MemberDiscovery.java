package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Learns the addresses of the other members, so that a client survives the loss of all nodes that it was configured with.
 *
 * <p>Beside the calls, on a thread that ends with each search. Members may know each other by addresses that mean nothing
 * here, or mean something else: only one that answers from here as a member of the same cluster is taken.
 */
final class MemberDiscovery {
    /** While calls are answered. */
    static final Duration EVERY = Duration.ofMinutes(1);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** After a search in which a node was slow or away. It doubles up to {@link #EVERY}, since some addresses never answer. */
    private static final Duration RETRY_FIRST = Duration.ofSeconds(1);

    /** Failures that are retried early. A denial is not, because each one is written to the audit. */
    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAVAILABLE, Status.Code.RESOURCE_EXHAUSTED);

    private final Failover failover;
    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());
    private volatile long retryNanos = RETRY_FIRST.toNanos();

    MemberDiscovery(Failover failover) {
        this.failover = failover;
    }

    /** Said with each answer of a node; begins a search when one is due. */
    void onResponse(NodeAddress endpoint) {
        long now = System.nanoTime();
        long due = dueNanos.get();
        if (now - due >= 0 && dueNanos.compareAndSet(due, now + EVERY.toNanos())) {
            var search = new Thread(() -> searchAndReschedule(endpoint), "statehouse-client-members");
            search.setDaemon(true);
            search.start();
        }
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

    /** Whether every node that was asked gave a final answer. */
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
            // A member that is slow or away for a moment is still needed when the configured nodes fail.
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
            var unused = InetAddress.getByName(endpoint.host());
            return endpoint;
        } catch (IllegalArgumentException | UnknownHostException e) {
            return null;
        }
    }

    /** No call of the caller's, so that its observer does not hear of it. */
    private Probe probe(NodeAddress endpoint) {
        try {
            GetClusterStatusResponse status = ClientCalls.blockingUnaryCall(
                    failover.connections().to(endpoint),
                    ClusterServiceGrpc.getGetClusterStatusMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(RESPONSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS),
                    GetClusterStatusRequest.getDefaultInstance());
            return new Probe(status, true);
        } catch (StatusRuntimeException | IllegalStateException e) {
            // A node that is away, a token that may not ask, or a client that was closed: nothing is learned this time.
            return new Probe(null, !TRANSIENT.contains(Status.fromThrowable(e).getCode()));
        }
    }

    /** The status of a node, or null; without one, {@code isFinal} tells a refusal from a failure that may pass. */
    private record Probe(@Nullable GetClusterStatusResponse status, boolean isFinal) {
        boolean shows(ClusterMember member, GetClusterStatusResponse cluster) {
            return status != null
                    && status.getClusterId().equals(cluster.getClusterId())
                    && status.getNodeId().equals(member.getNodeId());
        }
    }
}
