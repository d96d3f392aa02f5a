package io.statehouse.node.agent;

import io.statehouse.node.agent.approval.ApprovalMethods;
import io.statehouse.node.agent.budget.BudgetMethods;
import io.statehouse.node.agent.budget.ReservationMethods;
import io.statehouse.node.agent.lease.LeaseMethods;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.scope.GuildMethods;
import io.statehouse.node.agent.scope.ScopeMethods;
import io.statehouse.node.agent.session.EventCatalogue;
import io.statehouse.node.agent.session.EventMethods;
import io.statehouse.node.agent.session.EventStates;
import io.statehouse.node.agent.session.FoldMethods;
import io.statehouse.node.agent.session.Reducers;
import io.statehouse.node.agent.session.SessionRemoval;
import io.statehouse.node.agent.tool.ExecutionMethods;
import io.statehouse.node.agent.tool.ToolMethods;
import io.statehouse.node.agent.user.MemoryMethods;
import io.statehouse.node.agent.user.SessionMethods;
import io.statehouse.node.agent.user.UserMethods;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.LimitGuard;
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
 * The methods of the agent layer by name: the one implementation behind gRPC, JSON-RPC and the client.
 *
 * <p>Each call is one committed transaction or one linearizable read. Calls wait, and are made by virtual threads.
 */
public final class AgentEngine {
    /** In the name of every method that is not one of the published, whose callers may give what is not known. */
    private static final String NATIVE = ".";

    private static final int NAME_SHOWN_MAX = 64;
    private static final int ID_BYTES = 16;

    private final Decisions decisions;
    private final Foundations foundations;
    private final SortedMap<String, Method> methods;

    /**
     * @param reducers the operator's own, for event sessions
     * @param isStrict whether a username that is taken is an error, and a status never goes back
     */
    public AgentEngine(Decisions decisions, Foundations foundations, Reducers reducers, boolean isStrict) {
        this(decisions, foundations, methods(reducers, isStrict));
    }

    private AgentEngine(Decisions decisions, Foundations foundations, SortedMap<String, Method> methods) {
        this.decisions = decisions;
        this.foundations = foundations;
        this.methods = methods;
    }

    /** An engine over the same state that has other methods. */
    public AgentEngine of(Map<String, Method> others) {
        return new AgentEngine(decisions, foundations, new TreeMap<>(others));
    }

    static SortedMap<String, Method> methods(Reducers reducers, boolean isStrict) {
        SortedMap<String, Method> methods = new TreeMap<>();
        methods.putAll(UserMethods.all(isStrict));
        methods.putAll(SessionMethods.all(isStrict));
        methods.putAll(ExecutionMethods.all(isStrict));
        methods.putAll(MemoryMethods.all());
        methods.putAll(EventMethods.all());
        methods.putAll(new EventStates().all());
        methods.putAll(EventCatalogue.all());
        methods.putAll(SessionRemoval.all());
        methods.putAll(new FoldMethods(reducers).all());
        methods.putAll(LeaseMethods.all());
        methods.putAll(ToolMethods.all());
        methods.putAll(ApprovalMethods.all());
        methods.putAll(BudgetMethods.all());
        methods.putAll(new ReservationMethods().all());
        methods.putAll(ScopeMethods.all());
        methods.putAll(GuildMethods.all());
        return methods;
    }

    /** Which role each method asks for, in the namespace of the call. */
    public static SortedMap<String, Role> roles(Reducers reducers, boolean isStrict) {
        SortedMap<String, Role> roles = new TreeMap<>();
        methods(reducers, isStrict).forEach((name, method) -> roles.put(name, method.role()));
        return roles;
    }

    /** What the layer stands on beside the state. */
    public record Foundations(AccessPolicy policy, LimitGuard guard, Clock clock, RandomGenerator random) {}

    /** An id for a call whose caller gave none. */
    public TxnId newTxnId() {
        byte[] bytes = new byte[ID_BYTES];
        foundations.random().nextBytes(bytes);
        return new TxnId(HexFormat.of().formatHex(bytes));
    }

    public boolean knows(String method) {
        return methods.containsKey(method);
    }

    /** The timeline of a name; an empty one is main's too. Waits for what this node may not know yet. */
    public TimelineId timeline(CallContext caller, String namespace, String name) {
        return name.isEmpty() || name.equals(CreateTimeline.MAIN)
                ? TimelineId.MAIN
                : decisions.timeline(caller, namespace, name);
    }

    /** Throws when the namespace does not have the timeline, which is not main. Waits. */
    public void requireTimeline(CallContext caller, String namespace, TimelineId timeline) {
        var unused = Decisions.await(caller, decisions.timeline(caller, namespace, timeline), false);
    }

    /** What to say of a name that is no method's. */
    public String whyUnknown(String method) {
        String shown = method.substring(0, Math.min(method.length(), NAME_SHOWN_MAX));
        return "there is no " + shown + "; did you mean " + Spelling.nearest(shown, methods.keySet().stream()) + "?";
    }

    /** Whether a method that is known may change state. */
    public boolean isWrite(String method) {
        Method known = methods.get(method);
        return known != null && known.isWrite();
    }

    /**
     * One call.
     *
     * @param timeline of the namespace
     * @param txnId the same for a repetition, so that it changes nothing twice; no other call's
     * @param params an object by name, an array in the method's order, or null
     */
    public record Call(TimelineId timeline, String namespace, String method, TxnId txnId, JsonNode params) {}

    /**
     * Answers a call; every other outcome is a {@link ServiceException}.
     *
     * @param mayWrite whether the caller asked in a way that may change state
     */
    public JsonNode run(CallContext caller, Call call, boolean mayWrite) {
        Asked asked = admit(caller, call, mayWrite);
        if (!call.timeline().equals(TimelineId.MAIN)) {
            var unusedTimeline = Decisions.await(caller, asked.ask().timelineFound(), false);
        }
        try {
            return asked.method().body().run(asked.ask(), asked.params());
        } catch (ServiceException e) {
            // Callers by JSON-RPC and MCP have not chosen the id that they are told to ask for.
            throw Refusals.naming(call.txnId(), e);
        }
    }

    /**
     * The same without waiting. The future fails with what {@link Refusals} can translate.
     *
     * @param waiters whose threads may wait, for what cannot do without
     */
    public CompletableFuture<MethodResult> begin(CallContext caller, Call call, boolean mayWrite, Executor waiters) {
        Asked asked = admit(caller, call, mayWrite);
        // Not all that a method looks at lies on the timeline, so it would not notice that there is none.
        return call.timeline().equals(TimelineId.MAIN)
                ? begin(asked, waiters)
                : asked.ask().timelineFound().thenCompose(found -> begin(asked, waiters));
    }

    private static CompletableFuture<MethodResult> begin(Asked asked, Executor waiters) {
        Method.Prompt prompt = asked.method().prompt();
        if (prompt != null) {
            return prompt.begin(asked.ask(), asked.params());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    JsonNode answer = asked.method().body().run(asked.ask(), asked.params());
                    return () -> answer;
                },
                waiters);
    }

    /** A call that may be made. */
    private record Asked(Method method, MethodCall ask, Params params) {}

    private Asked admit(CallContext caller, Call call, boolean mayWrite) {
        AccessPolicy policy = foundations.policy();
        foundations.guard().checkNamespace(call.namespace());
        policy.require(caller, Method.roleOf(mayWrite), call.namespace());
        foundations.guard().check(call.txnId());
        Method method = methods.get(call.method());
        if (method == null) {
            throw Refusals.invalid("method", whyUnknown(call.method()));
        }
        if (method.isWrite() && !mayWrite) {
            throw Refusals.invalid("method", call.method() + " may change state; it is called by Execute");
        }
        if (!Method.roleOf(mayWrite).includes(method.role())) {
            policy.require(caller, method.role(), call.namespace());
        }
        Params params = Params.of(call.params(), method.params());
        if (call.method().contains(NATIVE)) {
            params.requireKnown(method.params());
        }
        var contents =
                new Decisions.Contents(call.method(), method.isWrite() ? IdempotencyKey.ofParams(params.toNode()) : "");
        MethodCall ask = new MethodCall(
                decisions,
                new Decisions.Asked(caller, call.timeline(), call.namespace(), call.txnId(), contents),
                foundations.clock(),
                this::newTxnId);
        return new Asked(method, ask, params);
    }
}
