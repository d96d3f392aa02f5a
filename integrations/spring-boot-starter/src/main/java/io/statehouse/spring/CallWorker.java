package io.statehouse.spring;

import io.statehouse.client.runs.CallRefusedException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.ResultUnavailableException;
import io.statehouse.client.runs.RunNotRestorableException;
import io.statehouse.client.runs.RunServer;
import io.statehouse.client.runs.ServeOptions;
import io.statehouse.client.runs.ServedCall;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ReflectionUtils;

/** Finishes the calls that were approved, released from a hold or left with an unknown outcome, while the application runs. */
final class CallWorker implements SmartLifecycle {
    /** Stops after the web server has finished its requests, whose calls would otherwise be handed back. */
    private static final int PHASE = DEFAULT_PHASE - 4096;

    private final Recorder recorder;
    private final GuardedBeans guarded;
    private final BeanFactory beans;
    private volatile @Nullable RunServer server;

    CallWorker(Recorder recorder, GuardedBeans guarded, BeanFactory beans) {
        this.recorder = recorder;
        this.guarded = guarded;
        this.beans = beans;
    }

    @Override
    public synchronized void start() {
        Map<String, List<GuardedMethod>> methods = guarded.served();
        if (server == null && !methods.isEmpty()) {
            server = recorder.serveCalls(
                    ServeOptions.DEFAULT,
                    methods.keySet(),
                    call -> asCaller(call, () -> finish(call, methods.getOrDefault(call.function(), List.of()))));
        }
    }

    @Override
    public synchronized void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    @Override
    public boolean isRunning() {
        return server != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    private void asCaller(ServedCall call, Runnable work) {
        CallerContext context = beans.getBeanProvider(CallerContext.class).getIfAvailable();
        if (context == null) {
            work.run();
        } else {
            CallerLabels caller = CallerLabels.of(call.info());
            context.runAs(caller.tenant(), caller.user(), work);
        }
    }

    private void finish(ServedCall call, List<GuardedMethod> candidates) {
        Map<String, @Nullable Object> arguments = call.arguments().toMap();
        for (GuardedMethod method : candidates) {
            GuardedProxy bean = Objects.requireNonNull(GuardedProxy.of(beans.getBean(method.beanName)));
            String receiver = method.receiverOf(bean.target());
            Set<String> names = method.signature.slots.stream()
                    .filter(slot -> !slot.isHandle())
                    .map(Signature.Slot::name)
                    .collect(Collectors.toCollection(HashSet::new));
            if (receiver != null) {
                names.add(Signature.RECEIVER);
            }
            if (names.equals(arguments.keySet())
                    && (receiver == null || receiver.equals(arguments.get(Signature.RECEIVER)))) {
                finish(call, bean, method);
                return;
            }
        }
        throw new RunNotRestorableException("no bean has a method " + call.function()
                + " with the receiver and the parameters " + arguments.keySet() + " of the call");
    }

    private static void finish(ServedCall call, GuardedProxy bean, GuardedMethod method) {
        try {
            bean.finish(method, call);
        } catch (CallRefusedException | ResultUnavailableException decided) {
            LogFactory.getLog(CallWorker.class)
                    .info("A call of " + method.name + " has ended: " + decided.getMessage());
        } catch (Throwable failure) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }
}
