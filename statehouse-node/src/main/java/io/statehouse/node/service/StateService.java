package io.statehouse.node.service;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.caller.EventAccess;
import io.statehouse.node.error.LogRefusals;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.limit.LimitLog;
import io.statehouse.node.limit.Rates;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.reserved.LeaseKeys;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The route of every write and every read through a node: authorize, limit, then propose or read.
 *
 * <p>Nothing here blocks: waiting is done by futures, and what follows a wait runs on the caller's threads. Futures fail with what
 * {@link Refusals} can translate.
 */
public final class StateService {
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final CommitAccess access;
    private final ForwardingKeys forwardingKeys;
    private final TxnOwners owners;
    private final TxnOutcomes fates;
    private final LimitGuard guard;
    private final DiskGauge disk;
    private final AdvertisedAddresses advertised;
    private final Rates rates;
    private final PeerCalls peers;
    private final LeaderRoute leader;
    private final LargeValueCheck large;
    private final NodeMetrics metrics;
    private final WaitDeadlines deadlines;
    private final LimitLog queueLimit = new LimitLog(LogRefusals.QUEUE_LIMIT);

    public StateService(Node node, PeerCalls peers, NodeMetrics metrics, WaitDeadlines deadlines) {
        this.log = node.log();
        this.policy = node.policy();
        this.access = new CommitAccess(log, policy, node.guard().prefixDeletesMax());
        this.forwardingKeys = new ForwardingKeys(log::readForwardingKey);
        this.owners = new TxnOwners(log, policy);
        this.fates = new TxnOutcomes(log, policy, owners);
        this.guard = node.guard();
        this.disk = node.disk();
        this.advertised = node.advertised();
        this.rates = new Rates(log, System::nanoTime);
        this.peers = peers;
        this.leader = new LeaderRoute(log, deadlines);
        this.large = new LargeValueCheck(log, guard);
        this.metrics = metrics;
        this.deadlines = deadlines;
    }

    /** What every service of a node stands on. */
    public record Node(
            ReplicatedLog log, AccessPolicy policy, LimitGuard guard, DiskGauge disk, AdvertisedAddresses advertised) {
        /** One whose clients reach the members by the addresses that these have for each other. */
        public Node(ReplicatedLog log, AccessPolicy policy, LimitGuard guard, DiskGauge disk) {
            this(log, policy, guard, disk, new AdvertisedAddresses(Map.of()));
        }
    }

    /** The feature level in force, as far as this node has applied the log. */
    public int featureLevel() {
        return log.query(StateMachine::featureLevel);
    }

    /** Commits all operations at once. A refusal fails the future. */
    public CompletableFuture<Reply.Committed> commit(CallContext caller, CommitTransaction transaction) {
        return commit(caller, transaction, access.sourceOf(caller), log::propose);
    }

    /** The same for a caller who does nothing with the commit but tell of it; see {@link ReplicatedLog#proposeInline}. */
    public CompletableFuture<Reply.Committed> commitInline(CallContext caller, CommitTransaction transaction) {
        return commit(caller, transaction, access.sourceOf(caller), log::proposeInline);
    }

    /** Puts a checked transaction into the log. */
    interface Proposal {
        CompletableFuture<Reply> propose(String account, CommitTransaction transaction);
    }

    private CompletableFuture<Reply.Committed> commit(
            CallContext caller, CommitTransaction transaction, CommitSource source, Proposal proposal) {
        admit(caller, transaction, source);
        return repeatedOnLeader(
                        caller,
                        () -> propose(caller, transaction, proposal),
                        peer -> forward(peer, caller, transaction, source))
                .whenComplete((committed, failure) -> {
                    // It is counted on the node that its caller spoke to.
                    if (!caller.isAtLeader()) {
                        count(transaction, committed);
                    }
                    logFullQueue(failure);
                });
    }

    /** The leader checks the caller's token itself, and needs its forwarding key to believe that a method made the commit. */
    private CompletableFuture<Reply.Committed> forward(
            Member peer, CallContext caller, CommitTransaction transaction, CommitSource source) {
        return source == CommitSource.METHOD && policy.requiresTokens()
                ? forwardingKeys.send(peer, key -> peers.commit(peer, transaction, caller, OptionalLong.of(key)))
                : peers.commit(peer, transaction, caller, OptionalLong.empty());
    }

    /** The same for a request that reaches the leader as a whole: from here the transaction is not sent on. */
    public CompletableFuture<Reply.Committed> commitHere(
            CallContext caller, CommitTransaction transaction, CommitSource source) {
        return commitHere(caller, transaction, source, log::propose);
    }

    /** Like {@link #commitHere(CallContext, CommitTransaction, CommitSource)}, with another way into the log. */
    CompletableFuture<Reply.Committed> commitHere(
            CallContext caller, CommitTransaction transaction, CommitSource source, Proposal proposal) {
        admit(caller, transaction, source);
        return propose(caller, transaction, proposal).whenComplete((committed, failure) -> {
            count(transaction, committed);
            logFullQueue(failure);
        });
    }

    private void logFullQueue(@Nullable Throwable failure) {
        if (failure != null && Refusals.unwrap(failure) instanceof LogException.QueueFull full) {
            queueLimit.reached(full.caller(), full.bytesMax(), full.bytes(), full.callerBytes());
        }
    }

    /** Fails with the one that leads when this node does not. */
    public CompletableFuture<Void> leading() {
        Leadership known = log.leadership();
        return known.role() == ClusterView.Role.LEADER
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new LogException.NotLeader(known.leader()));
    }

    private void admit(CallContext caller, CommitTransaction transaction, CommitSource source) {
        access.require(caller, transaction, source);
        guard.check(transaction);
        if (featureLevel() < FeatureLevel.LONE_SURROGATES) {
            LimitGuard.refuseLoneSurrogates(transaction);
        }
        rates.take(transaction);
    }

    private CompletableFuture<Reply.Committed> propose(
            CallContext caller, CommitTransaction transaction, Proposal proposal) {
        requireRoom(transaction);
        CommitTransaction owned = owners.owned(transaction);
        String account = caller.authority().account();
        return (LargeValueCheck.isNeeded(owned)
                        ? large.passed(caller, owned).thenCompose(passed -> proposal.propose(account, owned))
                        : proposal.propose(account, owned))
                .thenApply(reply -> {
                    if (reply instanceof Reply.Committed committed) {
                        return committed;
                    }
                    throw refusal(transaction, reply);
                });
    }

    /** Says of an approval that could not be used what has become of it. */
    private ServiceException refusal(CommitTransaction transaction, Reply reply) {
        if (reply instanceof Reply.Conflict conflict) {
            if (StoredApproval.idOfGrant(conflict.key()) != null) {
                return log.query(machine -> StoredApproval.refusal(machine.view(), conflict.key()));
            }
            if (LeaseKeys.isFence(transaction, conflict.condition())) {
                return Refusals.fenced(LeaseKeys.resourceOf(conflict.key()));
            }
        }
        return Refusals.of(transaction.txnId(), reply);
    }

    /** The same of what this node has decided, for a caller who hears of the outcome by this future alone, within his time. */
    public CompletableFuture<Reply.Committed> commitInTime(
            CallContext caller, CommitTransaction transaction, CommitSource source) {
        guard.checkSendable(transaction);
        return deadlines.committedWithin(caller.timeLeft(), commit(caller, transaction, source, log::propose));
    }

    private void requireRoom(CommitTransaction transaction) {
        if (disk.isFull() && !transaction.operations().stream().allMatch(KeyOperation::isDelete)) {
            requireRoom();
        }
    }

    /** Only the leader's disk decides here: a follower's is no reason to keep a write from the others. */
    void requireRoom() {
        if (disk.isFull() && log.leadership().role() == ClusterView.Role.LEADER) {
            DiskGauge.Space space = disk.space();
            throw Refusals.storageFull(space.freeBytes(), space.reserveBytes());
        }
    }

    public CommitAccess access() {
        return access;
    }

    public EventAccess viewer(CallContext caller, String namespace) {
        return new EventAccess(policy, caller, namespace);
    }

    public void requireReader(CallContext caller, String namespace) {
        policy.require(caller, Role.READER, namespace);
    }

    public boolean maySee(CallContext caller, String namespace) {
        return policy.permits(caller, Role.READER, namespace);
    }

    private void count(CommitTransaction transaction, Reply.@Nullable Committed committed) {
        if (committed == null) {
            metrics.refused();
        } else if (!committed.isReplayed()) {
            metrics.committed(transaction.operations());
        }
    }

    public TxnOwners owners() {
        return owners;
    }

    /** Resolves an in-doubt transaction: one without an outcome is aborted wherever the caller could have written under it. */
    public CompletableFuture<TransactionOutcome> resolve(CallContext caller, TxnId id) {
        policy.require(caller, Role.WRITER, null);
        guard.check(id);
        return repeatedOnLeader(caller, () -> fates.end(caller, id), peer -> peers.resolve(peer, id, caller));
    }

    /** The outcome of an id as of now; unlike other reads it is also answered when the caller's time is over. */
    public CompletableFuture<TransactionOutcome> fate(CallContext caller, TxnId id) {
        policy.require(caller, Role.READER, null);
        guard.check(id);
        return fresh(caller, ReadPoint.NOW)
                .thenApplyAsync(
                        ignored -> {
                            policy.require(caller, Role.READER, null);
                            return fates.find(caller, id);
                        },
                        caller.threads());
    }

    /** What a caller may know of a refusal. */
    public ServiceException told(CallContext caller, TxnId id, ServiceException refusal) {
        return fates.forCaller(caller, id, refusal);
    }

    /** Has the leader do what this node could not, because it does not lead. What was sent is not sent again. */
    public <T> CompletableFuture<T> onLeader(
            CallContext caller, CompletableFuture<T> here, Function<Member, CompletableFuture<T>> there) {
        return caller.mayForward() ? leader.once(here, there) : advertised.withAdvertisedAddress(here);
    }

    /** The same for what has a transaction id: it is repeated under it until there is an answer, or the caller's time is over. */
    public <T> CompletableFuture<T> repeatedOnLeader(
            CallContext caller, Supplier<CompletableFuture<T>> here, Function<Member, CompletableFuture<T>> there) {
        return caller.mayForward()
                ? leader.repeated(caller, here, there)
                : advertised.withAdvertisedAddress(here.get());
    }

    /** Answers a question about one namespace's state at a point; {@code *} = about all, null = the question looks by itself what the caller may see. */
    public <T> CompletableFuture<T> read(
            CallContext caller, @Nullable String namespace, ReadPoint point, Function<StateView, T> question) {
        return look(caller, namespace, point, past -> question.apply(past.at(point.moment())));
    }

    /** The same for one short question, answered in the thread that asks where nothing is to be waited for. */
    public <T> CompletableFuture<T> readAtOnce(
            CallContext caller, String namespace, ReadPoint point, Function<StateView, T> question) {
        return queryNow(caller, namespace, point, past -> question.apply(past.at(point.moment())));
    }

    /** Answers a question about several moments of one namespace, none later than the point asks this node to have. */
    public <T> CompletableFuture<T> look(
            CallContext caller, @Nullable String namespace, ReadPoint point, Function<PastViews, T> question) {
        return look(caller, namespace, point, question, false);
    }

    /**
     * The same for one short question, after which nothing follows here: who does not have to wait answers it in his own thread.
     * But a virtual thread would keep others waiting while the disk is read.
     */
    public <T> CompletableFuture<T> queryNow(
            CallContext caller, @Nullable String namespace, ReadPoint point, Function<PastViews, T> question) {
        return look(caller, namespace, point, question, !Thread.currentThread().isVirtual());
    }

    private <T> CompletableFuture<T> look(
            CallContext caller,
            @Nullable String namespace,
            ReadPoint point,
            Function<PastViews, T> question,
            boolean mayRespondInline) {
        policy.require(caller, Role.READER, namespace);
        Function<Void, T> response = ignored -> {
            caller.requireWaiting();
            // What was granted before the wait may have been revoked during it.
            policy.require(caller, Role.READER, namespace);
            return log.query(machine -> question.apply(new PastViews(machine)));
        };
        CompletableFuture<Void> fresh = fresh(caller, point);
        CompletableFuture<T> responded =
                fresh.thenApplyAsync(response, mayRespondInline && fresh.isDone() ? Runnable::run : caller.threads());
        if (!mayBeBehind(point)) {
            return responded;
        }
        // The timeline that is asked about may be younger, too.
        return responded.exceptionallyCompose(
                failure -> failure instanceof NoTimelineException || failure.getCause() instanceof NoTimelineException
                        ? readable(caller, 0).thenApplyAsync(response, caller.threads())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Asks one short question after another until one finds the answer; each goes on where the last one ended. */
    public <T> CompletableFuture<T> pollUntilFound(
            CallContext caller, String namespace, ReadPoint point, Function<PastViews, Optional<T>> question) {
        if (caller.isLate()) {
            return CompletableFuture.failedFuture(Refusals.notReady("the comparison timed out"));
        }
        return look(caller, namespace, point, question)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(found.get())
                        : pollUntilFound(caller, namespace, point, question));
    }

    /** Whether a commit that is younger than what is asked for may be missing here. */
    private static boolean mayBeBehind(ReadPoint point) {
        return point.moment() instanceof ReadPoint.Moment.AtCommit
                || point.freshness() instanceof ReadPoint.Freshness.AtLeast;
    }

    /** Completes when this node may answer a read at the point. */
    public CompletableFuture<Void> fresh(CallContext caller, ReadPoint point) {
        // The past does not change: a commit that is here needs no confirmation from the leader.
        if (point.moment() instanceof ReadPoint.Moment.AtCommit at && isApplied(at.commitTs())) {
            return CompletableFuture.completedFuture(null);
        }
        return switch (point.freshness()) {
            case ReadPoint.Freshness.Local local -> {
                requireMember();
                yield CompletableFuture.completedFuture(null);
            }
            case ReadPoint.Freshness.Linearizable now -> readable(caller, 0);
            case ReadPoint.Freshness.AtLeast at -> bounded(log.awaitApplied(at.commitTs()), caller.timeLeft());
        };
    }

    /** A read changes nothing, so it waits for the next leader as long as its caller does. */
    private CompletableFuture<Void> readable(CallContext caller, int round) {
        CompletableFuture<Void> wait = bounded(log.awaitReadable(), caller.timeLeft());
        return !caller.mayForward() || (wait.isDone() && !wait.isCompletedExceptionally())
                ? wait
                : wait.exceptionallyCompose(failure ->
                        LeaderRoute.isLeaderless(Refusals.of(failure).kind())
                                ? leader.pause(caller, round, failure)
                                        .thenComposeAsync(paused -> readable(caller, round + 1), caller.threads())
                                : CompletableFuture.failedFuture(failure));
    }

    /** The state of a node that is cut off gets stale without a sign. */
    private void requireMember() {
        if (!log.isMember()) {
            throw Refusals.notReady(NodeHealth.NO_MEMBER);
        }
    }

    private boolean isApplied(CommitTs at) {
        return !at.isAfter(log.query(machine -> machine.view().at()));
    }

    private CompletableFuture<Void> bounded(CompletableFuture<Void> wait, Duration timeout) {
        return deadlines.within(timeout, wait).exceptionallyCompose(failure -> {
            if (failure instanceof TimeoutException) {
                wait.cancel(false);
                return CompletableFuture.failedFuture(Refusals.notReady(
                        "this node did not reach the requested commit within " + timeout.toMillis() + " ms"));
            }
            return CompletableFuture.failedFuture(failure);
        });
    }
}
