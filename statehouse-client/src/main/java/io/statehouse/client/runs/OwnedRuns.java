package io.statehouse.client.runs;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The runs that one recorder is executing, and the servers that take runs for it. Thread-safe. */
final class OwnedRuns {
    final Set<RunServer> servers = ConcurrentHashMap.newKeySet();

    private final Set<Ownership> runs = new HashSet<>();

    synchronized void add(Ownership ownership) {
        runs.add(ownership);
    }

    synchronized void remove(Ownership ownership) {
        runs.remove(ownership);
        notifyAll();
    }

    synchronized List<Ownership> list() {
        return List.copyOf(runs);
    }

    /** Returns whether runs must be handed back at their next step. */
    boolean isDraining() {
        return servers.stream().anyMatch(RunServer::isClosing);
    }

    synchronized void awaitNone(long deadlineNanos) throws InterruptedException {
        while (!runs.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
    }
}
