package io.statehouse.raft.membership;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Member;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.NodeIdentity;
import io.statehouse.raft.peer.PeerLink;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the leader to admit this node, until it has become a voter. {@link MemberReconciler} responds. */
public final class AdmissionRequests extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionRequests.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final String NO_LEADER = "no leader responds. Start or reconnect the other members. If the data of a"
            + " majority is lost, keep the survivors' data, save it with statehoused salvage, and run statehoused"
            + " restore on an empty directory for every member";

    private final DesiredMembers desired;
    private final PeerLink link;
    private final DiskGuard guard;
    private volatile @Nullable String status;

    public AdmissionRequests(DesiredMembers desired, PeerLink link, DiskGuard guard) {
        super(guard.identity().nodeId() + "-admission", Duration.ZERO, POLL_INTERVAL);
        this.desired = desired;
        this.link = link;
        this.guard = guard;
    }

    /** Returns why this node has not been admitted yet, or null if it has been or has not asked yet. */
    public @Nullable String status() {
        return status;
    }

    @Override
    protected void poll() {
        try {
            if (guard.wasAdmitted()) {
                status = null;
                close();
                return;
            }
            String response = request();
            if (!response.equals(status)) {
                status = response;
                LOG.warn(
                        "waiting for admission: {} member={}",
                        response,
                        guard.identity().nodeId());
            }
        } catch (RuntimeException e) {
            LOG.warn("the request for admission failed; it will be retried", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String request() throws InterruptedException {
        NodeIdentity self = guard.identity();
        Map<String, CompletableFuture<String>> responses = new TreeMap<>();
        for (Member member : desired.read()) {
            if (!member.id().equals(self.nodeId())) {
                responses.put(member.id(), link.requestAdmission(member, self.peerId()));
            }
        }
        String obstacle = NO_LEADER;
        for (var response : responses.entrySet()) {
            try {
                String text = response.getValue().get();
                if (!text.isEmpty()) {
                    return text;
                }
            } catch (ExecutionException e) {
                Status failure = Status.fromThrowable(e);
                if (failure.getCode() == Status.Code.PERMISSION_DENIED) {
                    obstacle = response.getKey() + " refuses this node of cluster " + self.clusterId() + ": "
                            + failure.getDescription();
                } else if (failure.getCode() == Status.Code.UNIMPLEMENTED) {
                    obstacle = response.getKey()
                            + " runs a release without self-admission; upgrade it, or use statehousectl cluster add or replace";
                }
            }
        }
        return obstacle;
    }
}
