package io.statehouse.client.runs;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The runs that one recorder is executing, and the servers that take runs for it. Thread-safe. */
final class OwnedRuns {
    final Set<RunServer> servers = ConcurrentHashMap.newKeySet();

    private final Set<RunScope> scopes = new HashSet<>();

    synchronized void add(RunScope scope) {
        scopes.add(scope);
    }

    synchronized void remove(RunScope scope) {
        scopes.remove(scope);
        notifyAll();
    }

    synchronized List<RunScope> list() {
        return List.copyOf(scopes);
    }

    /** Returns whether runs must be handed back at their next step. */
    boolean isDraining() {
        return servers.stream().anyMatch(RunServer::isClosing);
    }

    synchronized void awaitNone(long deadlineNanos) throws InterruptedException {
        while (!scopes.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
    }
}
