package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.statehouse.proto.local.LocalServices;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Connects to nodes in this JVM. Uses direct calls where the node supports them, which avoids most of the cost of a
 * short call, and gRPC's in-process transport otherwise.
 */
final class LocalCalls {
    private static final long DUE_EVERY_MILLIS = 200;

    private final ScheduledExecutorService deadlines = deadlines();
    private final Set<LocalCall<?, ?>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Creates the deadline timer. Scheduling a task at the head of the queue wakes the timer thread, so a periodic
     * no-op stays at the head to avoid a wakeup per call.
     */
    private static ScheduledExecutorService deadlines() {
        var timer = new ScheduledThreadPoolExecutor(1, task -> {
            var thread = new Thread(task, "statehouse-client-deadlines");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        // A call that starts while the client closes is canceled anyway, so it needs no deadline.
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        var _ = timer.scheduleWithFixedDelay(() -> {}, 0, DUE_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return timer;
    }

    /** An embedded node uses its address as its in-process name. */
    ManagedChannelBuilder<?> channel(NodeAddress endpoint) {
        String address = endpoint.toString();
        return InProcessChannelBuilder.forName(address)
                .scheduledExecutorService(deadlines)
                .intercept(new Shortcut(address));
    }

    ScheduledExecutorService timer() {
        return deadlines;
    }

    /** Registers a call that did not complete immediately, so that closing the client cancels it. */
    void waits(LocalCall<?, ?> call) {
        waiting.add(call);
        if (closed) {
            call.cancel("the client was closed", null);
        }
    }

    void ended(LocalCall<?, ?> call) {
        waiting.remove(call);
    }

    /** Cancels the pending calls and stops the timer. */
    void close() {
        closed = true;
        waiting.forEach(call -> call.cancel("the client was closed", null));
        deadlines.shutdownNow();
    }

    private final class Shortcut implements ClientInterceptor {
        private final String address;

        private Shortcut(String address) {
            this.address = address;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            LocalServices services = LocalServices.at(address);
            if (services == null || options.getExecutor() == null) {
                return next.newCall(method, options);
            }
            ServerMethodDefinition<Q, R> found = services.find(method);
            return found == null
                    ? next.newCall(method, options)
                    : new LocalCall<>(LocalCalls.this, services, found, options);
        }
    }
}
