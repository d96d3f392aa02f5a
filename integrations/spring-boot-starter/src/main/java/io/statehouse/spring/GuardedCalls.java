package io.statehouse.spring;

import io.statehouse.client.Json;
import io.statehouse.client.runs.DeclaredCall;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.GuardedFunction;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.ServedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.context.ApplicationEventPublisher;

/** Carries out the calls of guarded methods: for their callers, and in the background for those who have left. */
final class GuardedCalls {
    private static final Log LOG = LogFactory.getLog(GuardedCalls.class);

    /** Has the cluster decide a call. */
    private interface Decision {
        Json execute(DeclaredCall call, GuardedFunction.Body<Json, Json> body) throws Exception;
    }

    private final Recorder recorder;
    private final StatehouseSettings settings;
    private final McpCalls mcp;
    private final @Nullable CallerContext context;
    private final ApplicationEventPublisher events;

    GuardedCalls(
            Recorder recorder,
            StatehouseSettings settings,
            McpCalls mcp,
            @Nullable CallerContext context,
            ApplicationEventPublisher events) {
        this.recorder = recorder;
        this.settings = settings;
        this.mcp = mcp;
        this.context = context;
        this.events = events;
    }

    @Nullable
    Object call(GuardedProxy bean, GuardedMethod method, ProxyMethodInvocation invocation) throws Throwable {
        if (!method.annotation.external()
                && Transactions.isActive()
                && !Transactions.isIndependent(bean.advised, method.method)) {
            throw new GuardException(
                    method.name + " was called inside a transaction, whose rollback would undo its effect and"
                            + " keep its result; call it outside, give it Propagation.REQUIRES_NEW, or declare @Guarded(external = true)");
        }
        Json snapshot = method.signature.snapshot(invocation.getArguments(), method.receiverOf(target(invocation)));
        McpCalls.Attempt attempt = caller -> attempt(bean, method, invocation, snapshot, caller, recorder::call, false);
        try {
            return McpCalls.isRequest(method) ? mcp.answer(method, attempt) : attempt.call(null);
        } catch (RunPausedException pause) {
            throw method.isTool ? pause.forModel(mcp.linkOf(pause)) : pause;
        }
    }

    @Nullable
    Object finish(GuardedProxy bean, GuardedMethod method, ProxyMethodInvocation invocation, ServedCall served)
            throws Throwable {
        String caller = method.isTool ? served.info().labels().get("user") : null;
        return attempt(bean, method, invocation, served.arguments(), caller, served::execute, true);
    }

    private @Nullable Object attempt(
            GuardedProxy bean,
            GuardedMethod method,
            ProxyMethodInvocation invocation,
            Json snapshot,
            @Nullable String caller,
            Decision decision,
            boolean isBackground)
            throws Throwable {
        @Nullable Object[] given = invocation.getArguments();
        List<@Nullable Object> own = new ArrayList<>();
        Object result;
        try {
            CallerLabels thread = CallerLabels.ofThread(context, method.name);
            DeclaredCall call = settings.applyTo(
                    method.describe(snapshot, target(invocation), bean::withoutCaller, given, caller, thread));
            Json stored = decision.execute(call, approved -> {
                Object returned = new MethodEntry(
                                method,
                                () -> method.signature
                                        .rebuild(approved, given)
                                        .values()
                                        .toArray())
                        .proceed(invocation, bean.isWatched());
                McpCalls.requireSuccess(returned);
                own.add(returned);
                return method.signature.stored(returned, method.isTool);
            });
            result = own.isEmpty() ? method.signature.result(stored) : own.get(0);
        } catch (Exception failure) {
            if (failure instanceof RunPausedException && failure.getCause() != null) {
                // The caller may be a web request or a model, neither of which would log the exception or the remedies.
                LOG.warn("A call of " + method.name + " failed. " + failure.getMessage(), failure.getCause());
            }
            publish(new GuardedCallEvent(
                    method.name, snapshot, GuardedCallEvent.Outcome.of(failure), null, isBackground));
            throw failure instanceof MethodEntry.NotEntered ? Objects.requireNonNull(failure.getCause()) : failure;
        }
        publish(new GuardedCallEvent(
                method.name,
                snapshot,
                own.isEmpty() ? GuardedCallEvent.Outcome.REUSED : GuardedCallEvent.Outcome.EXECUTED,
                result,
                isBackground));
        return result;
    }

    /** A listener's failure must not make a call that has had its effect look failed. */
    private void publish(GuardedCallEvent event) {
        try {
            events.publishEvent(event);
        } catch (RuntimeException failure) {
            LOG.error("A listener failed on a call of " + event.function(), failure);
        }
    }

    private static Object target(ProxyMethodInvocation invocation) {
        return Objects.requireNonNull(invocation.getThis());
    }
}
