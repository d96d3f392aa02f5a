package io.statehouse.cli.load;

import io.statehouse.client.StatehouseException.OutcomeUnknown;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.client.StatehouseException.Unavailable;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Counts the operations of one kind in a window. */
public final class Tally {
    private static final long LATENCY_MAX_NANOS = 3_600_000_000_000L;
    private static final int SIGNIFICANT_DIGITS = 3;

    private final Window window;
    private final Histogram latencies = new ConcurrentHistogram(LATENCY_MAX_NANOS, SIGNIFICANT_DIGITS);
    private final LongAdder ended = new LongAdder();
    private final LongAdder begun = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    public Tally(Window window) {
        this.window = window;
    }

    /**
     * Runs an operation and records its result.
     *
     * @param operation returns the number of items that it processed: 1, or the number of events of a replay
     * @return whether it succeeded
     */
    public boolean measure(long began, Callable<? extends Number> operation) {
        try {
            long things = operation.call().longValue();
            succeeded(began, System.nanoTime(), things);
            return true;
        } catch (Exception e) {
            failed(began, e);
            return false;
        }
    }

    /** Records a successful operation that processed {@code things} items. */
    public void succeeded(long began, long end, long things) {
        if (window.contains(began)) {
            latencies.recordValue(Math.min(Math.max(end - began, 0), LATENCY_MAX_NANOS));
            begun.add(things);
            waitedNanos.add(end - began);
        }
        if (window.contains(end)) {
            ended.add(things);
        }
    }

    /** Counts an operation that failed. */
    public void failed(long began, Throwable failure) {
        firstFailure.compareAndSet(null, failure);
        if (window.contains(began)) {
            errors.computeIfAbsent(nameOf(failure), _ -> new LongAdder()).increment();
        }
    }

    private static String nameOf(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof Refused refused) {
            return refused.code().name();
        }
        if (cause instanceof Unavailable) {
            return "UNAVAILABLE";
        }
        return cause instanceof OutcomeUnknown
                ? "OUTCOME_UNKNOWN"
                : cause.getClass().getSimpleName();
    }

    /** Returns the latencies of successful operations, in nanoseconds. */
    public Histogram latencies() {
        return latencies;
    }

    /** Returns the number of items processed by operations that ended in the window. */
    public long count() {
        return ended.sum();
    }

    /** Returns the throughput in items per second. */
    public double perSecond() {
        return count() / window.seconds();
    }

    /**
     * Returns the throughput of a single caller, computed from its latencies. Counting completions would miss a long
     * operation that is still running when the window ends.
     */
    public double perSecondOfOneCaller() {
        return begun.sum() * 1e9 / Math.max(1, waitedNanos.sum());
    }

    /** Returns the number of failed operations that started in the window, by error name. */
    public Map<String, Long> errors() {
        Map<String, Long> counts = new TreeMap<>();
        errors.forEach((name, count) -> counts.put(name, count.sum()));
        return counts;
    }

    /** The sum of {@link #errors}. */
    public long failures() {
        return errors.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /** Returns the first failure, including those during the warm-up, or null if there was none. */
    public @Nullable Throwable firstFailure() {
        return firstFailure.get();
    }
}
