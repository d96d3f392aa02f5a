package io.statehouse.node.host;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.failure.Failures;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.StoredEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Notifies waiting calls when a key is deleted or expires on this node.
 *
 * <p>One task per caller polls after commits and reads each key once, however many calls wait for it. The task pauses
 * for longer than it polls, so a caller's waits use only a fraction of one thread and do not delay other callers.
 */
public final class KeyRemovals {
    /** Maximum keys per state query, since queries must be short. */
    private static final int KEYS_AT_ONCE = 256;

    /** The pause between polls, as a multiple of the last poll's duration. */
    private static final int PAUSE_FACTOR = 9;

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    /** A wait ends after this time at the latest, to notice callers that are gone where the transport does not report it. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final ReplicatedLog log;
    private final Function<String, Executor> threads;

    /** The callers that have an active polling task. */
    private final ConcurrentHashMap<String, Waits> callers = new ConcurrentHashMap<>();

    /**
     * Creates a notifier.
     *
     * @param threads returns the executor for a caller's polls
     */
    public KeyRemovals(ReplicatedLog log, Function<String, Executor> threads) {
        this.log = log;
        this.threads = threads;
    }

    /** Waits until the key has no value on this node, the timeout elapses or the caller cancels. */
    @SuppressWarnings("try") // the resources are only closed
    void await(CallContext caller, Key key, Duration most) {
        CompletableFuture<Void> removal = await(caller.authority().account(), key, caller.threads());
        try (var idle = WaiterThreads.waiting();
                var listening = caller.hangUp().then(() -> removal.cancel(false))) {
            removal.get(Math.min(most.toNanos(), WAIT_MAX.toNanos()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            removal.cancel(false);
        } catch (CancellationException e) {
            throw Refusals.notReady("the caller cancelled the call");
        } catch (ExecutionException e) {
            throw Failures.of(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.notReady("this node is stopping");
        }
    }

    /**
     * Returns a future that completes when the key has no value on this node. Canceling it removes the wait.
     *
     * @param first runs the initial check of this key
     */
    CompletableFuture<Void> await(String caller, Key key, Executor first) {
        Wait wait = new Wait(key, new CompletableFuture<>());
        Waits own = callers.compute(caller, (same, known) -> (known == null ? new Waits(same) : known).with(wait));
        var unused = wait.end().whenComplete((done, failure) -> own.remove(wait));
        own.begin();
        // Check once now: the polling task may already have passed the commit that removed the value.
        CompletableFuture<Void> poll = CompletableFuture.runAsync(() -> own.completeIfGone(List.of(key)), first);
        unused = poll.whenComplete((done, failure) -> {
            if (failure != null) {
                wait.end().completeExceptionally(failure);
            }
        });
        return wait.end();
    }

    private static boolean isGone(StateMachine machine, Key key) {
        StoredEntry entry = machine.view().find(key);
        return entry == null || entry.isTombstone();
    }

    private record Wait(Key key, CompletableFuture<Void> end) {}

    /** The pending waits of one caller. */
    private final class Waits {
        private final String caller;

        /** This field and the next are guarded by this. */
        private final Map<Key, Set<Wait>> byKey = new HashMap<>();

        private boolean isPolling;

        private Waits(String caller) {
            this.caller = caller;
        }

        private synchronized Waits with(Wait wait) {
            byKey.computeIfAbsent(wait.key(), first -> new HashSet<>()).add(wait);
            return this;
        }

        private synchronized void remove(Wait wait) {
            byKey.computeIfPresent(
                    wait.key(), (same, waiting) -> waiting.remove(wait) && waiting.isEmpty() ? null : waiting);
        }

        private void begin() {
            if (isFirst()) {
                threads.apply(caller).execute(this::poll);
            }
        }

        private synchronized boolean isFirst() {
            boolean isFirst = !isPolling;
            isPolling = true;
            return isFirst;
        }

        private void poll() {
            try {
                long beganNanos = System.nanoTime();
                CommitTs seen = log.query(machine -> machine.view().at());
                List<Key> keys = keys();
                if (keys.isEmpty() && isOver()) {
                    return;
                }
                for (int from = 0; from < keys.size(); from += KEYS_AT_ONCE) {
                    completeIfGone(keys.subList(from, Math.min(keys.size(), from + KEYS_AT_ONCE)));
                }
                long endNanos = System.nanoTime();
                pollAfter(seen, endNanos + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (endNanos - beganNanos)));
            } catch (RuntimeException e) {
                fail(e);
            }
        }

        private synchronized List<Key> keys() {
            return List.copyOf(byKey.keySet());
        }

        /** Deregisters the caller if it has no waits, which stops polling until it waits again. */
        private boolean isOver() {
            return callers.computeIfPresent(caller, (same, own) -> own.keys().isEmpty() ? null : own) == null;
        }

        private void pollAfter(CommitTs seen, long earliestNanos) {
            var _ = log.awaitApplied(seen.next()).whenComplete((applied, failure) -> {
                if (failure == null) {
                    long leftNanos = Math.max(0, earliestNanos - System.nanoTime());
                    CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS, threads.apply(caller))
                            .execute(this::poll);
                } else {
                    fail(failure);
                }
            });
        }

        private void completeIfGone(List<Key> keys) {
            List<Key> gone = log.query(
                    machine -> keys.stream().filter(key -> isGone(machine, key)).toList());
            gone.forEach(key -> waiting(key).forEach(wait -> wait.end().complete(null)));
        }

        private synchronized List<Wait> waiting(Key key) {
            return List.copyOf(byKey.getOrDefault(key, Set.of()));
        }

        /** Fails all pending waits because the state can no longer be queried. */
        private void fail(Throwable failure) {
            // Deregister first, so that a later wait starts a new polling task.
            callers.remove(caller, this);
            List<Wait> failed = new ArrayList<>();
            synchronized (this) {
                byKey.values().forEach(failed::addAll);
            }
            failed.forEach(wait -> wait.end().completeExceptionally(failure));
        }
    }
}
