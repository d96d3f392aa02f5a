package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.expiry.IdlePreview;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.ReleaseNewRuns;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResumeDeletion;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.state.Horizon;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.state.Usage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Manages the retention policies and quotas of namespaces, and the horizon that applies to all of them. */
public final class NamespaceService {
    private static final Duration PREVIEW_TIME_MAX = Duration.ofSeconds(30);

    private final StateService state;
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final LimitGuard guard;

    public NamespaceService(StateService state, StateService.Node node) {
        this.state = state;
        this.log = node.log();
        this.policy = node.policy();
        this.guard = node.guard();
    }

    /** A namespace's retention state as of the last commit applied on this node. */
    public record Kept(Retained retained, CommitTs at, boolean isSuspended) {}

    public CompletableFuture<Kept> retention(CallContext caller, String namespace, ReadPoint.Freshness freshness) {
        guard.checkNamespace(namespace);
        return state.queryHistory(
                caller,
                namespace,
                ReadPoint.present(freshness),
                past -> new Kept(
                        past.machine().retention(TimelineId.MAIN, namespace),
                        past.present().at(),
                        past.machine().restoreMark().isDeletionSuspended()));
    }

    public CompletableFuture<Usage> usage(CallContext caller, String namespace) {
        guard.checkNamespace(namespace);
        return state.queryHistory(
                caller, namespace, ReadPoint.NOW, past -> past.machine().usage(namespace));
    }

    /** Sets a retention policy. Idempotent per transaction id; a rejection fails the future. */
    public CompletableFuture<Void> set(CallContext caller, SetRetention set) {
        policy.require(caller, Role.OPERATOR, set.namespace());
        guard.check(set);
        TxnId id = state.owners().owned(set.txnId(), set.namespace());
        Subject subject = Subject.of("namespace", set.namespace())
                .and("max_age_ms", set.policy().maxAgeMillis())
                .and("max_commits", set.policy().maxCommits())
                .and("keep_versions", set.policy().keepVersions());
        if (set.policy().idleMillis() != 0) {
            subject = subject.and("idle_ms", set.policy().idleMillis());
        }
        return propose(caller, subject, new SetRetention(id, set.namespace(), set.policy()));
    }

    /** Counts the conversations that an idle time would delete now. A count that outlasts its share of the caller's time is partial. */
    public CompletableFuture<IdlePreview.Count> previewIdle(CallContext caller, String namespace, long idleMillis) {
        guard.checkNamespace(namespace);
        policy.require(caller, Role.OPERATOR, namespace);
        if (idleMillis < 1) {
            throw Refusals.invalid("idle_ms", idleMillis + "; it must be at least 1");
        }
        var preview = new IdlePreview(namespace, idleMillis, log.logTime().millis());
        long end = System.nanoTime()
                + Math.min(PREVIEW_TIME_MAX.toNanos(), caller.timeLeft().toNanos() / 2);
        return state.pollUntilFound(caller, namespace, ReadPoint.NOW, past -> {
            IdlePreview.Count count = preview.advance(past.machine());
            return count.isPartial() && System.nanoTime() - end < 0 ? Optional.empty() : Optional.of(count);
        });
    }

    /** Sets a quota. Idempotent per transaction id; a rejection fails the future. */
    public CompletableFuture<Void> set(CallContext caller, SetQuota set) {
        policy.require(caller, Role.ADMIN, Grant.EVERYWHERE);
        guard.check(set.txnId());
        guard.checkNamespace(set.namespace());
        TxnId id = state.owners().owned(set.txnId(), set.namespace());
        Subject subject = Subject.of("namespace", set.namespace())
                .and("bytes_max", set.quota().bytesMax())
                .and("agents_max", set.quota().agentsMax())
                .and("operations_per_second_max", set.quota().operationsPerSecondMax());
        return propose(caller, subject, new SetQuota(id, set.namespace(), set.quota()));
    }

    /** The horizon, and whether it has commits left to visit. */
    public record HorizonProgress(Horizon horizon, boolean isDue, boolean isSuspended) {}

    public CompletableFuture<HorizonProgress> horizon(CallContext caller) {
        return state.queryHistory(
                caller,
                Grant.EVERYWHERE,
                ReadPoint.NOW,
                past -> new HorizonProgress(
                        past.machine().horizon(),
                        past.machine().isHorizonDue(),
                        past.machine().restoreMark().isDeletionSuspended()));
    }

    /** Sets the horizon. Idempotent per transaction id; a rejection fails the future. */
    public CompletableFuture<Void> set(CallContext caller, SetHorizon set) {
        policy.require(caller, Role.ADMIN, Grant.EVERYWHERE);
        guard.check(set.txnId());
        return propose(
                caller,
                Subject.of("age_ms", Long.toString(set.ageMillis())),
                new SetHorizon(state.owners().administered(caller, set.txnId()), set.ageMillis()));
    }

    /** Resumes the deletion that a restore has suspended. Idempotent per transaction id. */
    public CompletableFuture<Void> resume(CallContext caller, ResumeDeletion resume) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        guard.check(resume.txnId());
        return propose(
                caller,
                Subject.of("deletion", "resumed"),
                new ResumeDeletion(state.owners().owned(resume.txnId(), Grant.EVERYWHERE)));
    }

    /** Stops holding the runs that begin after a restore. Idempotent per transaction id. */
    public CompletableFuture<Void> release(CallContext caller, ReleaseNewRuns release) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        guard.check(release.txnId());
        return propose(
                caller,
                Subject.of("new_runs", "released"),
                new ReleaseNewRuns(state.owners().owned(release.txnId(), Grant.EVERYWHERE)));
    }

    private CompletableFuture<Void> propose(CallContext caller, Subject subject, SettingCommand set) {
        return policy.administered(caller, set.txnId(), subject)
                .thenComposeAsync(written -> log.propose(set), caller.threads())
                .thenAccept(reply -> {
                    if (!(reply instanceof Reply.RetentionSet)) {
                        throw Refusals.of(set.txnId(), reply);
                    }
                });
    }
}
