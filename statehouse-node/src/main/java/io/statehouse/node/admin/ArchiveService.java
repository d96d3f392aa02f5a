package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeArchive;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves operator requests about the continuous backup. */
public final class ArchiveService {
    /** The part of a call's timeout that is left for the response to a sync that has not finished. */
    private static final Duration RESPONSE_TIME = Duration.ofSeconds(1);

    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final Duration baseInterval;
    private final InstantSource clock;

    public ArchiveService(StateService.Node node, @Nullable NodeArchive settings, InstantSource clock) {
        this.log = node.log();
        this.policy = node.policy();
        this.baseInterval = settings == null ? Duration.ZERO : settings.baseInterval();
        this.clock = clock;
    }

    /**
     * This node's view of the archive.
     *
     * @param status null if the node has no archive
     */
    public record Report(
            String nodeId, long clockMillis, @Nullable ArchiveStatus status, Duration baseInterval) {}

    /** Returns this node's view, whatever its role. */
    public Report local(CallContext caller) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        return new Report(log.leadership().self().id(), clock.millis(), log.archiveStatus(), baseInterval);
    }

    /** Returns the leader's view. Fails with {@code NotLeader} on other members, so that the call is forwarded. */
    public CompletableFuture<Report> status(CallContext caller) {
        Report report = local(caller);
        Leadership known = log.leadership();
        return known.role() == ClusterView.Role.LEADER
                ? CompletableFuture.completedFuture(report)
                : CompletableFuture.failedFuture(new LogException.NotLeader(known.leader()));
    }

    /** Completes with true once all acknowledged commits are restorable, or with false shortly before the deadline. */
    public CompletableFuture<Boolean> sync(CallContext caller) {
        return await(caller, log::syncArchive);
    }

    /** Like {@link #sync}, but also uploads a base. If {@code isFull}, that base reuses no pieces. */
    public CompletableFuture<Boolean> takeBase(CallContext caller, boolean isFull) {
        return await(caller, () -> log.takeArchiveBase(isFull));
    }

    private CompletableFuture<Boolean> await(CallContext caller, Supplier<CompletableFuture<ArchiveStatus>> work) {
        return status(caller).thenCompose(leader -> {
            if (leader.status() == null) {
                throw Refusals.invalid("archive.url", "is not set on the leader " + leader.nodeId());
            }
            long leftMillis = caller.timeLeft().toMillis();
            long waitMillis = Math.max(leftMillis - RESPONSE_TIME.toMillis(), leftMillis / 2);
            CompletableFuture<ArchiveStatus> upload = work.get();
            return upload.thenApply(status -> true)
                    .completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS)
                    .whenCompleteAsync((isSynced, failure) -> upload.cancel(false), caller.threads());
        });
    }
}
