package io.statehouse.node.service;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.LogException;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.NotReady.Reason;
import io.statehouse.raft.ReplicatedLog;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node can serve at the moment, in one place for every probe: a leader when it would take a write, any other
 * member when it knows a leader.
 */
public final class NodeHealth {
    /** Why a node that waits to be let in, or was removed, has nothing to say. */
    static final String NO_MEMBER = "this node is not a member of the cluster, or has not learned yet that it is";

    private final ReplicatedLog log;
    private final DiskGauge disk;
    private final FairShareLimiter calls;
    private volatile Phase phase = Phase.STARTING;

    /** @param calls what the calls that write need a place of */
    public NodeHealth(ReplicatedLog log, DiskGauge disk, FairShareLimiter calls) {
        this.log = log;
        this.disk = disk;
        this.calls = calls;
    }

    private enum Phase {
        STARTING,
        RUNNING,
        STOPPING
    }

    /** From now on the cluster says whether the node is ready. */
    public void started() {
        phase = Phase.RUNNING;
    }

    /** From now on the node is not ready, whatever the cluster says. */
    public void stopping() {
        phase = Phase.STOPPING;
    }

    /** What keeps the node from serving; null when nothing does. */
    public @Nullable NotReady notReady() {
        return switch (phase) {
            case STARTING -> new NotReady(Reason.STARTING, "this node is starting");
            case RUNNING -> notReadyWhileRunning();
            case STOPPING -> new NotReady(Reason.STOPPING, "this node is stopping");
        };
    }

    /** The same as text with the name of the reason. */
    public @Nullable String whyNotReady() {
        NotReady obstacle = notReady();
        return obstacle == null ? null : obstacle.toString();
    }

    private @Nullable NotReady notReadyWhileRunning() {
        try {
            NotReady ofLog = log.notReady();
            if (ofLog != null) {
                return ofLog;
            }
            if (!log.isMember()) {
                return new NotReady(Reason.NOT_A_MEMBER, NO_MEMBER);
            }
            if (calls.isFull()) {
                return new NotReady(Reason.CALLS_FULL, "this node is refusing calls: " + calls + " are in flight");
            }
            // A follower's disk keeps no write from the cluster.
            return disk.isFull() && log.leadership().role() == ClusterView.Role.LEADER ? diskFull() : null;
        } catch (LogException e) {
            return new NotReady(Reason.STARTING, String.valueOf(e.getMessage()));
        }
    }

    private NotReady diskFull() {
        DiskGauge.Space space = disk.space();
        return new NotReady(
                Reason.DISK_FULL,
                "this leader accepts only deletes: its disk has " + space.freeBytes() + " bytes free, and "
                        + space.reserveBytes() + " are reserved for deletes (disk.reserve.bytes)");
    }

    public void requireReady() {
        String reason = whyNotReady();
        if (reason != null) {
            throw Refusals.notReady(reason);
        }
    }
}
