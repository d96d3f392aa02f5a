package io.statehouse.node.erasure;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.decide.RequestRules;
import io.statehouse.statemachine.erasure.ErasurePreview;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** Authorizes, audits and starts erasures, and reads their receipts. Neither errors nor audit lines name the erased data. */
public final class ErasureService {
    private static final int PAGE_RECEIPTS = 100;
    private static final int EXPORTED_RECEIPTS = 4;

    /** How often tool results and reservations are overwritten again because they changed meanwhile. */
    private static final int BLANKING_ROUNDS_MAX = 8;

    private final StateService state;
    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final LimitGuard guard;

    public ErasureService(StateService state, ReplicatedLog log, AccessPolicy policy, LimitGuard guard) {
        this.state = state;
        this.log = log;
        this.policy = policy;
        this.guard = guard;
    }

    /** A request to erase data in one namespace. */
    public record Request(
            TxnId txnId, String namespace, List<RequestedTarget> targets, boolean withNames, String reason) {
        public Request {
            targets = List.copyOf(targets);
        }
    }

    /** An erasure after its first step; with {@code isPartial}, the caller must repeat the request once it has finished. */
    public record Started(Receipts.Receipt receipt, boolean isPartial) {}

    /** One page of receipts; {@code next} is 0 on the last. */
    public record Page(List<Receipts.Receipt> receipts, long next) {
        public Page {
            receipts = List.copyOf(receipts);
        }
    }

    /** Starts an erasure on the leader, and returns its receipt after the first step. */
    public CompletableFuture<Started> erase(CallContext caller, Request request) {
        requireOperator(caller, request.namespace());
        guard.check(request.txnId());
        if (!request.withNames() && request.targets().stream().anyMatch(RequestedTarget.Label.class::isInstance)) {
            throw Refusals.invalid("names", "must be true to erase a label, which is part of the names of keys");
        }
        return state.leading().thenCompose(leading -> erase(caller, request, BLANKING_ROUNDS_MAX));
    }

    private CompletableFuture<Started> erase(CallContext caller, Request request, int rounds) {
        return state.queryHistory(caller, request.namespace(), ReadPoint.NOW, past -> {
                    requireOneNamespace(past, request.namespace());
                    return ErasurePlan.of(past, request.namespace(), request.targets(), request.withNames(), true);
                })
                .thenCompose(plan -> {
                    // A retry may find that the rest now fits, and must not get the receipt of the first part for it.
                    TxnId own = plan.isPartial() ? new TxnId(request.txnId().value() + "/part") : request.txnId();
                    TxnId id = state.owners().owned(own, request.namespace());
                    Erase erase = new Erase(
                            id,
                            plan.scope(),
                            request.reason(),
                            caller.authority().name());
                    requireValid(erase);
                    if (plan.blankings().isEmpty() || state.featureLevel() < FeatureLevel.ERASURE) {
                        return propose(caller, erase).thenApply(receipt -> new Started(receipt, plan.isPartial()));
                    }
                    if (rounds == 0) {
                        throw Refusals.notReady(
                                "the tool calls or reservations to erase keep changing; stop their workers and retry");
                    }
                    return blank(caller, plan.blankings()).thenCompose(done -> erase(caller, request, rounds - 1));
                });
    }

    /** One after the other, because each may be as large as a transaction. A conflict shows in the next plan. */
    private CompletableFuture<Void> blank(CallContext caller, List<CommitTransaction> blankings) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (CommitTransaction blanking : blankings) {
            done = done.thenComposeAsync(
                    before -> state.commitHere(caller, blanking, CommitSource.CLIENT)
                            .<Void>handle((committed, failure) -> {
                                if (failure != null && Failures.of(failure).kind() != ErrorKind.CONFLICT) {
                                    throw new CompletionException(Refusals.unwrap(failure));
                                }
                                return null;
                            }),
                    caller.threads());
        }
        return done;
    }

    private CompletableFuture<Receipts.Receipt> propose(CallContext caller, Erase erase) {
        Subject subject = Subject.of("namespace", erase.scope().namespace())
                .and("targets", erase.scope().targets().size())
                .and("names", Boolean.toString(erase.scope().withNames()))
                .and("reason", erase.reason());
        return policy.administered(caller, erase.txnId(), subject)
                .thenComposeAsync(written -> log.propose(erase), caller.threads())
                .thenApplyAsync(
                        reply -> {
                            if (!(reply instanceof Reply.Committed committed)) {
                                throw Refusals.of(erase.txnId(), reply);
                            }
                            return log.query(machine -> require(
                                    machine,
                                    erase.scope().namespace(),
                                    committed.versions().getFirst()));
                        },
                        caller.threads());
    }

    public CompletableFuture<ErasurePreview> preview(
            CallContext caller, String namespace, List<RequestedTarget> targets) {
        requireOperator(caller, namespace);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> {
            requireOneNamespace(past, namespace);
            ErasurePlan plan = ErasurePlan.of(past, namespace, targets, false, false);
            requireValid(new Erase(new TxnId("preview"), plan.scope(), "preview", ""));
            ErasurePreview counted = past.machine().previewErasure(plan.scope());
            return new ErasurePreview(
                    counted.versions(),
                    counted.commits(),
                    counted.legacyCommits(),
                    counted.timelines(),
                    counted.readers(),
                    counted.isComplete() && plan.isComplete());
        });
    }

    public CompletableFuture<Receipts.Receipt> get(CallContext caller, String namespace, long number) {
        requireOperator(caller, namespace);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> require(past.machine(), namespace, number));
    }

    public CompletableFuture<Page> list(CallContext caller, String namespace, long after) {
        requireOperator(caller, namespace);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> {
            List<ErasureReceipt> all = past.machine().erasures().list(after, PAGE_RECEIPTS);
            List<Receipts.Receipt> own = all.stream()
                    .filter(erasure -> isIn(namespace, erasure))
                    .map(erasure -> Receipts.of(past.machine(), erasure, log.archiveStatus()))
                    .toList();
            return new Page(own, all.size() < PAGE_RECEIPTS ? 0 : all.getLast().number());
        });
    }

    /** Returns the next erasures of all namespaces; few, because each may list thousands of targets. */
    public CompletableFuture<List<ErasureReceipt>> export(CallContext caller, long after) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        return state.queryHistory(
                caller,
                Grant.EVERYWHERE,
                ReadPoint.NOW,
                past -> past.machine().erasures().list(after, EXPORTED_RECEIPTS));
    }

    /** Asks all members to clean their disks now. Runs on the leader. */
    public CompletableFuture<Void> cleanNow(CallContext caller, String namespace) {
        requireOperator(caller, namespace);
        return state.leading().thenRun(log::requestScrub);
    }

    public CompletableFuture<TextSearch.Page> find(
            CallContext caller, String namespace, String text, TextSearch.Position from) {
        requireOperator(caller, namespace);
        TextPattern pattern = new TextPattern(text);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> {
            requireOneNamespace(past, namespace);
            return new TextSearch(past, namespace, pattern).page(from);
        });
    }

    public CompletableFuture<LabelSearch.Page> findLabel(
            CallContext caller, String namespace, String label, LabelSearch.SharedSessions shared, String cursor) {
        requireOperator(caller, namespace);
        RequestedTarget.Label parsed = RequestedTarget.Label.parse(label);
        return state.queryHistory(caller, namespace, ReadPoint.NOW, past -> {
            requireOneNamespace(past, namespace);
            return new LabelSearch(past, namespace, parsed, shared, other -> policy.permits(caller, Role.READER, other))
                    .page(cursor);
        });
    }

    private void requireOperator(CallContext caller, String namespace) {
        guard.checkNamespace(namespace);
        policy.require(caller, Role.OPERATOR, namespace);
    }

    /** In grants and listings, {@code *} means all namespaces. It is accepted here only if a namespace has that very name. */
    private static void requireOneNamespace(PastViews past, String namespace) {
        if (namespace.equals(Grant.EVERYWHERE) && !hasCommits(past.machine(), namespace)) {
            throw Refusals.invalid(
                    "namespace",
                    "erasure and its search cover one namespace, and * is not a wildcard; repeat the request for each namespace");
        }
    }

    private static boolean hasCommits(StateMachine machine, String namespace) {
        return IntStream.rangeClosed(0, machine.lastTimeline())
                .mapToObj(timeline -> new Agent(new TimelineId(timeline), namespace, ""))
                .anyMatch(all -> machine.journal().next(all, CommitTs.ZERO) != null);
    }

    private static boolean isIn(String namespace, ErasureReceipt erasure) {
        return namespace.equals(Grant.EVERYWHERE)
                || erasure.request().namespace().equals(namespace);
    }

    private static void requireValid(Erase erase) {
        Reply broken = new RequestRules(Limits.DEFAULT).firstViolation(erase);
        if (broken != null) {
            throw Refusals.of(erase.txnId(), broken);
        }
    }

    private Receipts.Receipt require(StateMachine machine, String namespace, long number) {
        ErasureReceipt found = machine.erasures().find(number);
        if (found == null || !isIn(namespace, found)) {
            throw new ServiceException(
                    ErrorKind.NOT_FOUND,
                    "namespace " + namespace + " has no erasure " + number,
                    Map.of("thing", "erasure"));
        }
        return Receipts.of(machine, found, log.archiveStatus());
    }
}
