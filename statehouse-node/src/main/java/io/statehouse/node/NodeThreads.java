package io.statehouse.node;

import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.limit.FairExecutor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The thread pools that serve a node's callers. */
final class NodeThreads {
    /** Minimum number of call threads that one caller may use. */
    private static final int CALLER_MIN = 4;

    private static final int CALLER_PER_PROCESSOR = 2;

    private final ExecutorService callPool;
    private final ExecutorService feedPool;
    private final ExecutorService waiterPool = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("statehouse-waiter-", 0).factory());
    private final FairExecutor calls;
    private final FairExecutor feeds;
    private final WaiterThreads waiters;

    NodeThreads(int processors) {
        int caller = Math.max(CALLER_MIN, processors * CALLER_PER_PROCESSOR);
        int reader = Math.max(1, processors / 2);
        callPool = pool("statehouse-call-", FairExecutor.count(caller));
        feedPool = pool("statehouse-feed-", FairExecutor.count(reader));
        calls = new FairExecutor(callPool, caller);
        feeds = new FairExecutor(feedPool, reader);
        waiters = new WaiterThreads(waiterPool, processors);
    }

    private static ExecutorService pool(String name, int size) {
        return Executors.newFixedThreadPool(
                size, Thread.ofPlatform().name(name, 0).daemon().factory());
    }

    FairExecutor calls() {
        return calls;
    }

    /** Returns the executor for watches and replays. */
    FairExecutor feeds() {
        return feeds;
    }

    /** Returns the executor for blocking tasks. */
    WaiterThreads waiters() {
        return waiters;
    }

    /** Stops accepting tasks and interrupts the blocking ones. */
    void shutdown() {
        waiterPool.shutdownNow();
        callPool.shutdown();
        feedPool.shutdown();
    }
}
