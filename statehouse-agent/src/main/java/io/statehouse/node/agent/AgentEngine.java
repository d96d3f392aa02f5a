package io.statehouse.node.agent;

import io.statehouse.node.agent.approval.ApprovalMethods;
import io.statehouse.node.agent.budget.BudgetMethods;
import io.statehouse.node.agent.budget.ReservationMethods;
import io.statehouse.node.agent.compound.CompoundCall;
import io.statehouse.node.agent.compound.CompoundRequest;
import io.statehouse.node.agent.guard.GuardMethods;
import io.statehouse.node.agent.lease.LeaseMethods;
import io.statehouse.node.agent.limit.LimitMethods;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.pause.PauseListing;
import io.statehouse.node.agent.review.RerunReports;
import io.statehouse.node.agent.review.ReviewMethods;
import io.statehouse.node.agent.run.HoldMethods;
import io.statehouse.node.agent.run.RunAttention;
import io.statehouse.node.agent.run.RunCommits;
import io.statehouse.node.agent.run.RunControl;
import io.statehouse.node.agent.run.RunFollowing;
import io.statehouse.node.agent.run.RunListing;
import io.statehouse.node.agent.run.RunMethods;
import io.statehouse.node.agent.run.RunPolling;
import io.statehouse.node.agent.run.StopNotices;
import io.statehouse.node.agent.scope.GuildMethods;
import io.statehouse.node.agent.scope.ScopeMethods;
import io.statehouse.node.agent.session.EventCatalogue;
import io.statehouse.node.agent.session.EventMethods;
import io.statehouse.node.agent.session.EventStates;
import io.statehouse.node.agent.session.FoldMethods;
import io.statehouse.node.agent.session.Reducers;
import io.statehouse.node.agent.session.SessionMethods;
import io.statehouse.node.agent.session.SessionRemoval;
import io.statehouse.node.agent.tool.ExecutionMethods;
import io.statehouse.node.agent.tool.ToolMethods;
import io.statehouse.node.agent.user.MemoryMethods;
import io.statehouse.node.agent.user.UserMethods;
import io.statehouse.node.agent.user.UserSessionMethods;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod;
import io.statehouse.proto.text.Spelling;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.json.JsonNode;
import java.time.Clock;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Dispatches calls to the methods of the agent layer, for gRPC, JSON-RPC and MCP.
 *
 * <p>Most calls are one transaction or one linearizable read. Methods that block run on virtual threads.
 */
public final class AgentEngine {
    /** Appears in the name of every method that rejects unknown parameters. The older methods ignore them. */
    private static final String TYPED = ".";

    private static final int NAME_SHOWN_MAX = 64;
    private static final int ID_BYTES = 16;

    private final Decisions decisions;
    private final Dependencies dependencies;
    private final SortedMap<String, Method> methods;

    /**
     * Creates an engine with all methods.
     *
     * @param reducers the installed reducers for event sessions
     * @param isStrict whether duplicate usernames and backward status transitions are errors
     */
    public AgentEngine(Decisions decisions, Dependencies dependencies, Reducers reducers, boolean isStrict) {
        this(decisions, dependencies, methods(reducers, isStrict));
    }

    private AgentEngine(Decisions decisions, Dependencies dependencies, SortedMap<String, Method> methods) {
        this.decisions = decisions;
        this.dependencies = dependencies;
        this.methods = methods;
    }

    /** Returns an engine over the same state with other methods. */
    public AgentEngine of(Map<String, Method> others) {
        return new AgentEngine(decisions, dependencies, new TreeMap<>(others));
    }

    static SortedMap<String, Method> methods(Reducers reducers, boolean isStrict) {
        SortedMap<String, Method> methods = new TreeMap<>();
        methods.putAll(UserMethods.all(isStrict));
        methods.putAll(UserSessionMethods.all(isStrict));
        methods.putAll(ExecutionMethods.all(isStrict));
        methods.putAll(MemoryMethods.all());
        methods.putAll(SessionMethods.all());
        methods.putAll(EventMethods.all());
        methods.putAll(PauseListing.all());
        methods.putAll(new EventStates().all());
        methods.putAll(EventCatalogue.all());
        methods.putAll(SessionRemoval.all());
        methods.putAll(new FoldMethods(reducers).all());
        methods.putAll(LeaseMethods.all());
        methods.putAll(ToolMethods.all());
        methods.putAll(ApprovalMethods.all());
        methods.putAll(BudgetMethods.all());
        RunCommits runs = new RunCommits();
        methods.putAll(new RunMethods(runs).all());
        methods.putAll(RunListing.all());
        methods.putAll(new RunControl(runs).all());
        methods.putAll(new RunPolling().all());
        methods.putAll(RunFollowing.all());
        methods.putAll(StopNotices.all());
        methods.putAll(RunAttention.all());
        methods.putAll(ReviewMethods.all());
        methods.putAll(RerunReports.all());
        methods.putAll(HoldMethods.all());
        methods.putAll(LimitMethods.all());
        methods.putAll(GuardMethods.all());
        methods.putAll(new ReservationMethods(runs).all());
        methods.putAll(ScopeMethods.all());
        methods.putAll(GuildMethods.all());
        return methods;
    }

    /** Returns the role that each method requires in the namespace of the call. */
    public static SortedMap<String, Role> roles(Reducers reducers, boolean isStrict) {
        SortedMap<String, Role> roles = new TreeMap<>();
        methods(reducers, isStrict).forEach((name, method) -> roles.put(name, method.role()));
        return roles;
    }

    /** The sources of time and randomness of the agent layer. */
    public record Dependencies(Clock clock, RandomGenerator random) {}

    /** Returns a transaction id for a caller that gave none. */
    public TxnId newTxnId() {
        byte[] bytes = new byte[ID_BYTES];
        dependencies.random().nextBytes(bytes);
        return new TxnId(HexFormat.of().formatHex(bytes));
    }

    public boolean knows(String method) {
        return methods.containsKey(method);
    }

    /** Resolves a timeline name; an empty one means main. May block until this node has caught up. */
    public TimelineId timeline(CallContext caller, String namespace, String name) {
        return name.isEmpty() || name.equals(CreateTimeline.MAIN)
                ? TimelineId.MAIN
                : decisions.timeline(caller, namespace, name);
    }

    /** Throws if the namespace does not have the timeline, which must not be main. Blocks. */
    public void requireTimeline(CallContext caller, String namespace, TimelineId timeline) {
        var _ = decisions.await(caller, decisions.timeline(caller, namespace, timeline), false);
    }

    /** Returns the error message for an unknown method name. */
    public String whyUnknown(String method) {
        String shown = method.substring(0, Math.min(method.length(), NAME_SHOWN_MAX));
        return "there is no " + shown + "; did you mean " + Spelling.nearest(shown, methods.keySet().stream()) + "?";
    }

    /** Returns whether a method exists and may write. */
    public boolean isWrite(String method) {
        Method known = methods.get(method);
        return known != null && known.isWrite();
    }

    /**
     * A request.
     *
     * @param txnId identifies the call, so that a retry changes nothing twice
     * @param params an object, an array in positional order, or JSON null
     */
    public record Call(
            TimelineId timeline, String namespace, String method, TxnId txnId, JsonNode params, long responseBytesMax) {
        /** Creates a request on a transport that does not limit the size of responses. */
        public Call(TimelineId timeline, String namespace, String method, TxnId txnId, JsonNode params) {
            this(timeline, namespace, method, txnId, params, Long.MAX_VALUE);
        }
    }

    /**
     * Runs a call and returns its result, or throws {@link ServiceException}.
     *
     * @param mayWrite whether the request came by a route that may write
     */
    public JsonNode run(CallContext caller, Call call, boolean mayWrite) {
        Method method = authorize(caller, call, mayWrite);
        if (isAudited(caller, call, method)) {
            var unusedLine = decisions.await(caller, audit(caller, call, method), false);
        }
        Admitted admitted = admit(caller, call, method);
        if (!call.timeline().equals(TimelineId.MAIN)) {
            var unusedTimeline = decisions.await(caller, admitted.context().timelineFound(), false);
        }
        try {
            return admitted.method().body().run(admitted.context(), admitted.params());
        } catch (ServiceException e) {
            // JSON-RPC and MCP callers did not choose the id, and need it to resolve an unknown outcome.
            throw Refusals.withTransactionId(call.txnId(), e);
        }
    }

    /**
     * Like {@link #run}, without blocking. The future fails with an exception that {@link Decisions#refusal} can translate.
     *
     * @param waiters runs the methods that block
     */
    public CompletableFuture<MethodResult> begin(CallContext caller, Call call, boolean mayWrite, Executor waiters) {
        Method method = authorize(caller, call, mayWrite);
        return isAudited(caller, call, method)
                ? audit(caller, call, method)
                        .thenComposeAsync(recorded -> begin(caller, call, method, waiters), caller.threads())
                : begin(caller, call, method, waiters);
    }

    private CompletableFuture<MethodResult> begin(CallContext caller, Call call, Method method, Executor waiters) {
        Admitted admitted = admit(caller, call, method);
        // A method that uses only shared agents would not notice that its timeline does not exist.
        return call.timeline().equals(TimelineId.MAIN)
                ? begin(admitted, waiters)
                : admitted.context().timelineFound().thenCompose(found -> begin(admitted, waiters));
    }

    private static CompletableFuture<MethodResult> begin(Admitted admitted, Executor waiters) {
        Method.NonBlocking nonBlocking = admitted.method().nonBlocking();
        if (nonBlocking != null) {
            return nonBlocking.begin(admitted.context(), admitted.params());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    JsonNode result = admitted.method().body().run(admitted.context(), admitted.params());
                    return () -> result;
                },
                waiters);
    }

    /**
     * Starts a compound request. Every item is authorized first, and one that is forbidden or malformed fails the request.
     *
     * @param waiters runs the request, which blocks
     */
    public CompletableFuture<MethodResult> beginCompound(
            CallContext caller, CompoundRequest request, Executor waiters) {
        decisions.requireId("namespace", request.namespace());
        decisions.policy().require(caller, Role.WRITER, request.namespace());
        decisions.requireId("txn_id", request.txnId().value());
        CompoundCall compound = new CompoundCall(decisions, caller, request);
        for (int index = 0; index < request.items().size(); index++) {
            try {
                addItem(compound, caller, request.namespace(), request.items().get(index));
            } catch (ServiceException e) {
                throw CompoundRequest.inItem(index, e);
            }
        }
        return CompletableFuture.supplyAsync(compound::run, waiters);
    }

    private void addItem(CompoundCall compound, CallContext caller, String namespace, CompoundRequest.Item item) {
        switch (item) {
            case CompoundRequest.Transaction transaction -> compound.add(transaction.transaction());
            case CompoundRequest.Invocation invocation -> {
                var call = new Call(
                        TimelineId.MAIN, namespace, invocation.method(), compound.nextId(), invocation.params());
                Admitted admitted = admit(caller, call, authorize(caller, call, true));
                compound.add(call.method(), admitted.method(), admitted.context(), admitted.params());
            }
        }
    }

    /** A call that passed authorization. */
    private record Admitted(Method method, MethodCall context, Params params) {}

    private Method authorize(CallContext caller, Call call, boolean mayWrite) {
        AccessPolicy policy = decisions.policy();
        decisions.requireId("namespace", call.namespace());
        boolean isApprover =
                AgentMethod.isOpenToApprovers(call.method()) && policy.permits(caller, Role.APPROVER, call.namespace());
        Method method = methods.get(call.method());
        if (!isApprover) {
            if (method != null
                    && method.role() == Role.OPERATOR
                    && policy.permits(caller, Role.APPROVER, call.namespace())) {
                // Otherwise the refusal would send an approver to ask for the writer role, which is not enough.
                policy.require(caller, Role.OPERATOR, call.namespace());
            }
            policy.require(caller, Method.roleOf(mayWrite), call.namespace());
        }
        decisions.requireId("txn_id", call.txnId().value());
        if (method == null) {
            throw Refusals.invalid("method", whyUnknown(call.method()));
        }
        if (method.isWrite() && !mayWrite) {
            throw Refusals.invalid("method", call.method() + " may change state; call it with Execute");
        }
        if (!isApprover && !Method.roleOf(mayWrite).includes(method.role())) {
            policy.require(caller, method.role(), call.namespace());
        }
        return method;
    }

    /** The transports audit by RPC, and the RPCs that carry these calls are open to writers. */
    private boolean isAudited(CallContext caller, Call call, Method method) {
        AccessPolicy policy = decisions.policy();
        // Agents settle and score too, at rates that would displace the lines about people.
        boolean isReview = AgentMethod.isOpenToApprovers(call.method())
                && (caller.authority().person() != null || !policy.permits(caller, Role.WRITER, call.namespace()));
        return policy.requiresTokens() && (isReview || method.role().includes(Role.OPERATOR));
    }

    private CompletableFuture<Void> audit(CallContext caller, Call call, Method method) {
        return decisions.policy().administered(caller, call.txnId(), MethodSubject.of(call, method));
    }

    private Admitted admit(CallContext caller, Call call, Method method) {
        Params params = Params.of(call.params(), method.params());
        if (call.method().contains(TYPED)) {
            params.requireKnown(method.params());
        }
        var contents = new Decisions.Contents(
                call.method(), method.isWrite() ? IdempotencyKey.ofParams(params.toNode()) : "", null);
        MethodCall context = new MethodCall(
                decisions,
                new Decisions.Request(caller, call.timeline(), call.namespace(), call.txnId(), contents),
                dependencies.clock(),
                this::newTxnId,
                call.responseBytesMax());
        return new Admitted(method, context, params);
    }
}
