package io.statehouse.raft.read;

import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.peer.PeerLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;

/** Samples the leader's commit index, because a follower's own log does not show how much it is missing. */
public final class LagProbe extends PeriodicTask {
    private static final Duration LAG_MAX = Duration.ofSeconds(5);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final RaftServer.Division division;
    private final PeerLink link;
    private final ApplyLag lag;
    private volatile boolean isBehind;
    private volatile long dueNanos = System.nanoTime();

    public LagProbe(RaftServer.Division division, PeerLink link, LongSupplier appliedIndex) {
        super(Members.name(division.getId()) + "-lag-probe", Duration.ZERO, POLL_INTERVAL);
        this.division = division;
        this.link = link;
        this.lag = new ApplyLag(appliedIndex, System::nanoTime, LAG_MAX);
    }

    /** Returns whether the state is known to be recent. */
    public boolean isCaughtUp() {
        return lag.isCaughtUp();
    }

    /** Returns whether the state is known to be old. Takes no lock on a healthy member. */
    public boolean isBehind() {
        return isBehind && lag.isBehind();
    }

    @Override
    protected void poll() {
        isBehind = lag.isBehind();
        long now = System.nanoTime();
        Member leader = Members.leader(division);
        if (leader == null || now - dueNanos < 0) {
            return;
        }
        dueNanos = now + SAMPLE_INTERVAL.toNanos();
        if (division.getInfo().isLeaderReady()) {
            // Keeps this member ready when it hands over leadership.
            lag.record(division.getRaftLog().getLastCommittedIndex(), now);
        } else if (!division.getInfo().isLeader()) {
            var _ = CompletableFuture.completedFuture(leader)
                    .thenCompose(link::readIndex)
                    .whenComplete((index, failure) -> {
                        if (failure == null) {
                            lag.record(index, now);
                        } else {
                            dueNanos = now;
                        }
                    });
        }
    }
}
