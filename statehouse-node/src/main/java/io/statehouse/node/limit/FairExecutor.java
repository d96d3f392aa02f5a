package io.statehouse.node.limit;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The threads that work for the callers of a node. Callers take turns, a task each, so one that brings many tasks waits for itself.
 *
 * <p>One caller never has all threads, and all callers together leave some to what must go on when they are busy: calls that have
 * just arrived, calls of admins and probes.
 */
public final class FairExecutor {
    private static final String NOBODY = "";

    /** What this thread runs, while it is one. */
    private static final ThreadLocal<@Nullable Arrival> ARRIVING = new ThreadLocal<>();

    private final Executor threads;

    // Guarded by this.
    private final Turns urgent;
    private final Turns ordinary;

    /** A task that ends by giving these threads one more: its own thread takes that, and no other is woken. */
    private final class Arrival implements Runnable {
        private final Runnable task;
        private @Nullable Runnable given;

        private Arrival(Runnable task) {
            this.task = task;
        }

        private boolean takes(FairExecutor threads) {
            return given == null && FairExecutor.this == threads;
        }

        @Override
        public void run() {
            ARRIVING.set(this);
            try {
                task.run();
            } finally {
                ARRIVING.remove();
            }
        }
    }

    /**
     * Divides the threads of a pool.
     *
     * @param threads has {@link #count} of them
     * @param callerMax tasks of one caller that run at once
     */
    public FairExecutor(Executor threads, int callerMax) {
        this.threads = threads;
        this.urgent = new Turns(Integer.MAX_VALUE, kept(callerMax));
        this.ordinary = new Turns(callerMax + kept(callerMax), callerMax);
    }

    /** How many threads it takes: what one caller gets, and half as many each for the others and for what is urgent. */
    public static int count(int callerMax) {
        return callerMax + 2 * kept(callerMax);
    }

    private static int kept(int callerMax) {
        return (callerMax + 1) / 2;
    }

    /** What a caller's tasks are given to. */
    public Executor of(String caller) {
        return task -> execute(ordinary, caller, task);
    }

    /** The same for calls of admins and for probes. */
    public Executor urgent(String caller) {
        return task -> execute(urgent, caller, task);
    }

    /** Finds out whose a call is: short tasks, each of which gives at most one more to these threads, as its last act. */
    public Executor arrivals() {
        return task -> execute(urgent, NOBODY, new Arrival(task));
    }

    private void execute(Turns turns, String caller, Runnable task) {
        synchronized (this) {
            turns.add(caller, task);
        }
        Arrival arrival = ARRIVING.get();
        if (arrival != null && arrival.takes(this)) {
            arrival.given = task;
            return;
        }
        try {
            // The first free thread takes the next task in turn.
            threads.execute(this::work);
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                if (!turns.withdraw(caller, task)) {
                    return;
                }
            }
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // it is about this very task
    private void work() {
        Turn turn = next(null);
        while (turn != null) {
            try {
                turn.task.run();
            } catch (RuntimeException | Error e) {
                Thread current = Thread.currentThread();
                current.getUncaughtExceptionHandler().uncaughtException(current, e);
            }
            Runnable given = turn.task instanceof Arrival arrival ? arrival.given : null;
            turn = next(turn);
            if (given != null && turn != null && turn.task != given) {
                wakeAnother();
            }
        }
    }

    /** For a task for which no thread was woken, and that this thread does not take. */
    private void wakeAnother() {
        try {
            threads.execute(this::work);
        } catch (RejectedExecutionException e) {
            // The node stops. This thread goes on until nothing is left.
        }
    }

    /** Ends a turn and begins another; null when there is nothing to do, or none that may be done before another has ended. */
    private synchronized @Nullable Turn next(@Nullable Turn done) {
        if (done != null) {
            done.of.end(done.line);
        }
        Turn next = urgent.begin();
        return next == null ? ordinary.begin() : next;
    }

    private record Turn(Turns of, Line line, Runnable task) {}

    /** The tasks of one caller. */
    private static final class Line {
        private final String caller;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(2);
        private int running;
        private boolean isInOrder;

        private Line(String caller) {
            this.caller = caller;
        }
    }

    /** Callers in the order in which each has its next turn; those that may run no more tasks now are left out. */
    private static final class Turns {
        private final int runningMax;
        private final int callerMax;
        private final Map<String, Line> lines = new HashMap<>();
        private final ArrayDeque<Line> order = new ArrayDeque<>();
        private int running;

        private Turns(int runningMax, int callerMax) {
            this.runningMax = runningMax;
            this.callerMax = callerMax;
        }

        private void add(String caller, Runnable task) {
            Line line = lines.computeIfAbsent(caller, Line::new);
            line.tasks.add(task);
            order(line);
        }

        private void order(Line line) {
            if (!line.isInOrder && !line.tasks.isEmpty() && line.running < callerMax) {
                line.isInOrder = true;
                order.add(line);
            }
        }

        /** Takes a task back; false when it has begun. */
        private boolean withdraw(String caller, Runnable task) {
            Line line = lines.get(caller);
            if (line == null || !line.tasks.remove(task)) {
                return false;
            }
            if (line.tasks.isEmpty() && line.isInOrder) {
                line.isInOrder = false;
                order.remove(line);
            }
            return true;
        }

        private @Nullable Turn begin() {
            Line line = running < runningMax ? order.poll() : null;
            if (line == null) {
                return null;
            }
            line.isInOrder = false;
            Runnable task = line.tasks.remove();
            line.running++;
            running++;
            order(line);
            return new Turn(this, line, task);
        }

        private void end(Line line) {
            line.running--;
            running--;
            order(line);
            if (line.running == 0 && line.tasks.isEmpty()) {
                lines.remove(line.caller);
            }
        }
    }
}
