package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitLog;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.StateCopy;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Takes online backups of this node's state. */
public final class BackupService {
    /** A backup reads the whole state and pins files that the store would otherwise delete. */
    private static final int CONCURRENT_MAX = 1;

    private final StateService state;
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final AtomicInteger running = new AtomicInteger();
    private final LimitLog limit = new LimitLog("backupsMax");

    public BackupService(StateService state, StateService.Node node) {
        this.state = state;
        this.log = node.log();
        this.policy = node.policy();
    }

    /** Starts a backup that includes every commit acknowledged before this call. The caller must close it. */
    public CompletableFuture<Backup> begin(CallContext caller) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        int count = running.incrementAndGet();
        try {
            if (count > CONCURRENT_MAX) {
                limit.reached(caller.authority().account(), CONCURRENT_MAX, count, 1);
                throw Refusals.overloaded("backupsMax", CONCURRENT_MAX, count);
            }
            return state.fresh(caller, ReadPoint.NOW)
                    .thenApplyAsync(
                            ignored -> {
                                policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
                                return new Backup(log.cluster(), log.copy());
                            },
                            BackupService::onThreadOfItsOwn)
                    .whenComplete((backup, failure) -> {
                        if (failure != null) {
                            running.decrementAndGet();
                        }
                    });
        } catch (RuntimeException e) {
            running.decrementAndGet();
            throw e;
        }
    }

    /** Uses a dedicated thread, because copying reads the whole state and would block a shared thread for too long. */
    private static void onThreadOfItsOwn(Runnable act) {
        Thread.ofPlatform().name("statehouse-backup").daemon().start(act);
    }

    /** A backup in progress. Not thread-safe. */
    public final class Backup implements AutoCloseable {
        private final ClusterView cluster;
        private final StateCopy copy;
        private boolean isClosed;

        private Backup(ClusterView cluster, StateCopy copy) {
            this.cluster = cluster;
            this.copy = copy;
        }

        public ClusterView cluster() {
            return cluster;
        }

        public StateCopy copy() {
            return copy;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                running.decrementAndGet();
                copy.close();
            }
        }
    }
}
