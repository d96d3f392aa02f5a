package io.statehouse.node.agent.budget;

import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.Refusals;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serializes the reservations from one budget at this node, in the order in which they came.
 *
 * <p>Nothing depends on it but speed: of all that decide on the same state only one can commit, and the others would have to decide
 * anew, again and again where there are many.
 */
final class Turns {
    private static final int LOCKS = 256;

    private final List<ReentrantLock> locks =
            Stream.generate(() -> new ReentrantLock(true)).limit(LOCKS).toList();

    /**
     * Does the work when it is the turn of all names.
     *
     * @param endNanos in terms of {@link System#nanoTime}
     */
    <T> T inTurn(Collection<String> names, long endNanos, Supplier<T> work) {
        // One order for all, so that no two wait for each other.
        List<ReentrantLock> wanted = names.stream()
                .map(name -> Math.floorMod(name.hashCode(), LOCKS))
                .distinct()
                .sorted()
                .map(locks::get)
                .toList();
        Deque<ReentrantLock> held = new ArrayDeque<>();
        try {
            for (ReentrantLock lock : wanted) {
                take(lock, endNanos);
                held.push(lock);
            }
            return work.get();
        } finally {
            held.forEach(ReentrantLock::unlock);
        }
    }

    /** The holder of the lock may need this thread's place among those that work for the caller. */
    @SuppressWarnings("try") // only its end matters
    private static void take(ReentrantLock lock, long endNanos) {
        try (var idle = WaiterThreads.idle()) {
            if (!lock.tryLock(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw Refusals.notReady("others were still reserving from the same budget");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.notReady("this node stops");
        }
    }
}
