package io.statehouse.node.grpc.call;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.security.PendingRefusal;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.node.service.Redirects;
import io.statehouse.node.tracing.Tracing;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.GetStateAtVersionResponse;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Role;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Intercepts every call to authenticate it, enforce limits, record metrics and send its response or error. */
public final class Calls implements ServerInterceptor {
    /** Set by a node that forwards a call to the leader; holds that node's id. */
    public static final Metadata.Key<String> TO_LEADER =
            Metadata.Key.of("statehouse-forwarded", Metadata.ASCII_STRING_MARSHALLER);

    /** Set by a node that forwards a call to the home node of its transaction; holds the sender's id. */
    public static final Metadata.Key<String> TO_HOME =
            Metadata.Key.of("statehouse-forwarded-home", Metadata.ASCII_STRING_MARSHALLER);

    /** Set by a node that forwards the commit of an agent method; holds the leader's forwarding key. */
    public static final Metadata.Key<String> FORWARDING_KEY =
            Metadata.Key.of("statehouse-forwarding-key", Metadata.ASCII_STRING_MARSHALLER);

    /** Set to 1 by a client that wants to be told the leader instead of having its call forwarded. */
    private static final Metadata.Key<String> NO_FORWARD =
            Metadata.Key.of("statehouse-no-forward", Metadata.ASCII_STRING_MARSHALLER);

    /** Holds the token of the caller. */
    public static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Holds the call's W3C trace context. */
    public static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    /** Holds the address of the original caller of a forwarded call. */
    public static final Metadata.Key<String> ORIGIN =
            Metadata.Key.of("statehouse-forwarded-origin", Metadata.ASCII_STRING_MARSHALLER);

    /** The prefix of the token in the authorization header. */
    public static final String BEARER = "Bearer ";

    /** With at most this many calls in flight, the thread that produces a response may also send it. */
    public static final int FEW = 4;

    private static final Context.Key<CallContext> CALLER = Context.key("statehouse-caller");

    /** Identifies the caller's gRPC library. */
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<String> LIBRARY = Context.key("statehouse-library");
    private static final int PYTHON_MESSAGES_DEEP_MAX = 100;

    private final ReplicatedLog log;
    private final Redirects redirects;
    private final NodeLimits limits;
    private final NodeMetrics metrics;
    private final AccessPolicy policy;
    private final CallExecutors turns;
    private final Tracing tracing;
    private final NodeLimiters shares;
    private final PendingRequests awaited;
    private final FairExecutor feeds;

    /** Number of unary calls in flight. */
    private final AtomicInteger unaryInFlight = new AtomicInteger();

    public Calls(NodeLimits limits, CallDependencies dependencies) {
        this.log = dependencies.log();
        this.redirects = dependencies.redirects();
        this.limits = limits;
        this.policy = dependencies.policy();
        this.metrics = dependencies.metrics();
        this.turns = new CallExecutors(policy, dependencies.threads());
        this.tracing = dependencies.tracing();
        this.shares = dependencies.shares();
        this.feeds = dependencies.feeds();
        this.awaited = new PendingRequests(callsOnAConnectionMax(limits), limits.callTimeout());
        metrics.watchCalls(shares.calls()::taken);
    }

    /** Returns the per-connection call limit: room for one caller's maximum of calls plus as many watches. */
    public static int callsOnAConnectionMax(NodeLimits limits) {
        return (int) Math.min(Integer.MAX_VALUE, 2L * limits.callsMax());
    }

    /**
     * Returns the maximum message nesting depth of a response to the current caller.
     *
     * <p>Python's protobuf, which the published client uses, fails a deeper response with "Exception deserializing
     * response", and its limit cannot be raised per call. Other libraries accept whatever depth they are configured
     * for.
     */
    public static int messagesDeepMax() {
        String library = LIBRARY.get();
        return library != null && library.startsWith("grpc-python") ? PYTHON_MESSAGES_DEEP_MAX : Integer.MAX_VALUE;
    }

    /** Returns the context of the current call. */
    public static CallContext caller() {
        return Objects.requireNonNull(CALLER.get(), "outside of a call");
    }

    /** Returns the trace that identifies the current call in logs. */
    static Trace trace() {
        CallContext caller = CALLER.get();
        return caller == null ? Trace.NONE : caller.authority().arrival().trace();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        long arrived = System.nanoTime();
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        Tracing.Served span = tracing.begin(method.getFullMethodName(), headers.get(TRACEPARENT));
        ServedCall<Q, R> served = new ServedCall<>(call, span.trace(), counted(method, span));
        CallContext admitted;
        try {
            admitted = caller(policy.admit(turns.arrival(call, headers, span.trace())), method, headers, arrived);
            if (!CallExecutors.isAdmin(method)) {
                NodeHealth.requireNotBehind(log);
            }
        } catch (PendingRefusal pending) {
            var _ = pending.error().thenAccept(served::close);
            return new ServerCall.Listener<>() {};
        } catch (RuntimeException e) {
            served.close("1".equals(headers.get(NO_FORWARD)) ? redirects.insteadOf(e) : e);
            return new ServerCall.Listener<>() {};
        }
        CallContext caller = admitted;
        served.charge(charge(call, caller.authority()));
        Context context = Context.current().withValues(CALLER, caller, LIBRARY, headers.get(USER_AGENT));
        ServerCall.Listener<Q> handler = Contexts.interceptCall(context, served, headers, next);
        return served.listening(
                policy.isAudited(method.getFullMethodName())
                        ? new AuditedListener<>(handler, () -> policy.admitted(caller), served::close, caller.threads())
                        : handler);
    }

    private ServedCall.Count counted(MethodDescriptor<?, ?> method, Tracing.Served span) {
        String rpc = Objects.requireNonNull(method.getBareMethodName());
        boolean isStream = method.getType() != MethodType.UNARY;
        if (isStream) {
            metrics.streams(rpc, 1);
        } else {
            unaryInFlight.incrementAndGet();
        }
        return new ServedCall.Count() {
            @Override
            public void onResponse() {
                if (isStream) {
                    metrics.streamed(rpc);
                }
            }

            @Override
            public void ended(Status.Code code, long arrivedNanos) {
                if (isStream) {
                    metrics.streams(rpc, -1);
                } else {
                    unaryInFlight.decrementAndGet();
                }
                span.end(code.name());
                metrics.rpcEnded(rpc, code.name(), Duration.ofNanos(System.nanoTime() - arrivedNanos));
            }
        };
    }

    private ServedCall.Charge charge(ServerCall<?, ?> call, Authority authority) {
        MethodDescriptor<?, ?> method = call.getMethodDescriptor();
        ProtoAccessRules.Rule rule = ProtoAccessRules.of(method.getFullMethodName());
        Role role = rule.role();
        FairShareLimiter places = CallExecutors.isAdmin(method)
                ? shares.adminCalls()
                : method.getType() == MethodType.SERVER_STREAMING ? shares.feeds() : shares.calls();
        boolean changesNothing = rule.isRead() && (role == null || role == Role.READER);
        // A client in this JVM sends the request with the call.
        boolean isHere = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
        return new ServedCall.Charge(
                authority.account(),
                request -> request instanceof AgentRequest agent ? shares.callsOf(agent.getMethod()) : places,
                changesNothing && method.getType() != MethodType.BIDI_STREAMING,
                isHere ? null : awaited);
    }

    /** Returns a caller's context with tasks that go before those of ordinary calls. */
    public CallContext urgent(CallContext caller) {
        Executor threads = turns.threads().urgent(caller.authority().account());
        return new CallContext(caller.authority(), caller.hop(), caller.deadlineNanos(), caller.hangUp(), threads);
    }

    /** Returns the executor for the current caller's watches and replays. */
    public Executor feeds() {
        return feeds.of(caller().authority().account());
    }

    public int responseBytesMax() {
        return limits.responseBytesMax();
    }

    public PendingRequests awaited() {
        return awaited;
    }

    /** Returns the selector that assigns each call to its caller's fair executor. */
    public CallExecutors turns() {
        return turns;
    }

    private CallContext caller(Authority authority, MethodDescriptor<?, ?> method, Metadata headers, long arrived) {
        Deadline deadline = Context.current().getDeadline();
        long nanosLeft =
                deadline == null ? limits.callTimeout().toNanos() : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return new CallContext(
                authority,
                hop(headers),
                arrived + Math.min(nanosLeft, limits.callTimeoutMax().toNanos()),
                hangUp(Context.current()),
                turns.threads(method, authority.account()));
    }

    /** Adapts gRPC's cancellation of a call to a HangUp. */
    static CallContext.HangUp hangUp(Context call) {
        return new CallContext.HangUp() {
            @Override
            public boolean isCanceled() {
                return call.isCancelled();
            }

            @Override
            public CallContext.Listening then(Runnable action) {
                Context.CancellationListener onCancelled = ended -> action.run();
                call.addListener(onCancelled, Runnable::run);
                return () -> call.removeListener(onCancelled);
            }
        };
    }

    private CallContext.Hop hop(Metadata headers) {
        String key = headers.get(FORWARDING_KEY);
        if (key != null) {
            requireForwardingKey(key);
            return CallContext.Hop.METHOD_AT_LEADER;
        }
        if (headers.containsKey(TO_LEADER)) {
            return CallContext.Hop.AT_LEADER;
        }
        if (headers.containsKey(TO_HOME)) {
            return CallContext.Hop.AT_HOME;
        }
        return "1".equals(headers.get(NO_FORWARD)) ? CallContext.Hop.LEADER_AWARE : CallContext.Hop.FREE;
    }

    /** NOT_READY makes a member fetch the current key and retry. */
    private void requireForwardingKey(String key) {
        if (key.length() != 2 * Long.BYTES
                || !key.chars().allMatch(HexFormat::isHexDigit)
                || !log.isForwardingKey(HexFormat.fromHexDigitsToLong(key))) {
            throw Refusals.notReady("the forwarding key is not this node's current one");
        }
    }

    public <R extends MessageLite> void respond(StreamObserver<R> observer, Supplier<CompletableFuture<R>> work) {
        respond(observer, work, response -> response);
    }

    /** Responds with the result of the work, which is converted to a message on the sending thread. */
    public <T, R extends MessageLite> void respond(
            StreamObserver<R> observer, Supplier<CompletableFuture<T>> work, Function<T, R> form) {
        // Without a cancel handler, responding to a caller that has disconnected would throw.
        ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(() -> {});
        CompletableFuture<T> future;
        try {
            future = work.get();
        } catch (RuntimeException e) {
            observer.onError(StatusMapper.toStatus(e));
            return;
        }
        Context context = Context.current();
        Executor threads = caller().threads();
        // A pending future is completed on one of the log's threads.
        var _ = future.isDone()
                ? future.whenComplete((result, failure) -> finish(observer, form, result, failure))
                : future.whenComplete((result, failure) ->
                        sender(threads).execute(context.wrap(() -> finish(observer, form, result, failure))));
    }

    /**
     * Chooses the thread that sends a response. Under light load the completing thread sends it, which only enqueues it
     * on the connection and saves a wake-up. Under heavier load that thread has other responses to complete.
     */
    private Executor sender(Executor threads) {
        return unaryInFlight.get() <= FEW ? Runnable::run : threads;
    }

    /**
     * Returns whether the current unary call may be answered on a thread of the log or of a connection. This requires
     * that few calls are in flight and that the caller is not in this JVM, where its callbacks could run on that thread.
     */
    public boolean isQuiet() {
        return unaryInFlight.get() <= FEW && CallBytes.current() != null;
    }

    public <R extends MessageLite> void respondNow(StreamObserver<R> observer, Supplier<R> work) {
        respond(observer, () -> CompletableFuture.completedFuture(work.get()));
    }

    private <T, R extends MessageLite> void finish(
            StreamObserver<R> observer, Function<T, R> form, @Nullable T result, @Nullable Throwable failure) {
        if (failure != null) {
            observer.onError(StatusMapper.toStatus(failure));
            return;
        }
        try {
            R response = form.apply(Objects.requireNonNull(result, "no response"));
            int bytes = response.getSerializedSize();
            if (bytes > limits.responseBytesMax() && !isOneValue(response)) {
                throw Refusals.limitExceeded("responseBytesMax", limits.responseBytesMax(), bytes);
            }
            observer.onNext(response);
        } catch (RuntimeException | Error e) {
            // An exception thrown here would be lost in an unobserved future.
            observer.onError(StatusMapper.toStatus(e));
            return;
        }
        observer.onCompleted();
    }

    /** A single value is exempt from the response limit, because the caller cannot request less. */
    private static boolean isOneValue(MessageLite response) {
        return response instanceof GetStateResponse || response instanceof GetStateAtVersionResponse;
    }
}
