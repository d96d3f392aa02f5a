package io.statehouse.node.grpc;

import io.grpc.Server;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessServerBuilder;
import io.statehouse.proto.local.LocalServices;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves an embedded node to clients in the same JVM, using the node's address as the in-process name.
 *
 * <p>Messages are passed without serialization. Calls that never block the calling thread also bypass the transport
 * ({@link LocalServices}), because waking another thread costs more than most of them do. In-process access does not
 * use TLS, so a daemon, which may run third-party reducers, has no in-process server.
 */
record InProcessServer(Server server, LocalServices local, ScheduledExecutorService deadlines)
        implements AutoCloseable {
    private static final long DUE_EVERY_MILLIS = 200;

    /**
     * Starts the server.
     *
     * @param atOnce the services whose calls never block the calling thread
     * @param arrivals runs the step that selects the executor for a call
     */
    static InProcessServer start(
            String address,
            List<ServerServiceDefinition> services,
            List<ServerServiceDefinition> atOnce,
            Executor arrivals,
            ServerCallExecutorSupplier threads)
            throws IOException {
        ScheduledExecutorService deadlines = timer();
        var server = InProcessServerBuilder.forName(address)
                .executor(arrivals)
                .callExecutor(threads)
                .scheduledExecutorService(deadlines)
                .addServices(services);
        return new InProcessServer(server.build().start(), LocalServices.offer(address, atOnce), deadlines);
    }

    /**
     * Creates the timer for call deadlines. A periodic no-op keeps the head of the queue due soon, so scheduling a
     * deadline rarely has to wake the timer thread.
     */
    private static ScheduledExecutorService timer() {
        var timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("statehouse-in-process").daemon().factory());
        timer.setRemoveOnCancelPolicy(true);
        var _ = timer.scheduleWithFixedDelay(() -> {}, 0, DUE_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return timer;
    }

    void shutdown() {
        local.withdraw();
        server.shutdown();
    }

    boolean awaitTermination(long nanosMax) throws InterruptedException {
        long end = System.nanoTime() + nanosMax;
        boolean hasEnded =
                server.awaitTermination(nanosMax, TimeUnit.NANOSECONDS) && local.awaitEnd(end - System.nanoTime());
        if (hasEnded) {
            deadlines.shutdownNow();
        }
        return hasEnded;
    }

    @Override
    public void close() {
        local.close();
        server.shutdownNow();
        deadlines.shutdownNow();
    }
}
