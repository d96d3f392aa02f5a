package io.statehouse.client;

import io.statehouse.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * An endless iterator over the commits of an agent or a namespace as they happen. Each event is delivered once and in
 * order, even across node failures.
 *
 * <p>A slow consumer does not delay others: at most 256 events are buffered, and the rest are read later from the
 * server's history. Close the watch after use. Only {@link #close()} is thread-safe.
 */
public final class Watch implements Iterator<Event>, AutoCloseable {
    private final EventQueue arrived;
    private @Nullable Event next;
    private @Nullable StatehouseException failure;
    private long resumeTs;

    private Watch(CallSender caller, WatchRequest request) {
        this.arrived = new EventQueue("watch", caller, new WatchPosition(request));
        this.resumeTs = request.getStartTs();
    }

    /** Opens a watch and waits until its start position is known, so that all later commits are delivered. */
    static Watch open(CallSender caller, WatchRequest request) {
        var watch = new Watch(caller, request);
        try {
            if (!request.hasStartTs()) {
                watch.awaitNext(Long.MAX_VALUE);
            }
            return watch;
        } catch (RuntimeException e) {
            watch.close();
            throw e;
        }
    }

    /**
     * Blocks until the next event arrives.
     *
     * @return always true
     * @throws StatehouseException.Refused if the server rejects the watch, for example with {@code COMPACTED}
     * @throws StatehouseException.Unavailable if no node resumes the watch before the call timeout; start a new watch
     *     from {@link #resumeTs()} to continue
     * @throws IllegalStateException if the watch is closed
     */
    @Override
    public boolean hasNext() {
        while (next == null) {
            awaitNext(Long.MAX_VALUE);
        }
        return true;
    }

    /** {@return the next event, blocking and failing as {@link #hasNext()} does} */
    @Override
    public Event next() {
        while (next == null) {
            awaitNext(Long.MAX_VALUE);
        }
        return taken(next);
    }

    /**
     * Waits a limited time for the next event. Fails as {@link #hasNext()} does.
     *
     * @param time the maximum time to wait
     * @return the event, or null if the wait timed out
     */
    public @Nullable Event poll(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        while (next == null) {
            long left = deadline - System.nanoTime();
            if (!awaitNext(Math.max(left, 0)) && left <= 0) {
                return null;
            }
        }
        return taken(next);
    }

    /** {@return the position to pass to {@link WatchQuery#from(long)} to resume after the events delivered so far} */
    public long resumeTs() {
        return resumeTs;
    }

    /**
     * Cancels the watch, including on the server. A thread waiting for an event gets an {@link IllegalStateException}.
     */
    @Override
    public void close() {
        arrived.close();
    }

    private Event taken(Event event) {
        next = null;
        resumeTs = event.commitTs() + 1;
        arrived.taken();
        return event;
    }

    /** Waits for the next signal, and returns false on timeout. */
    private boolean awaitNext(long nanos) {
        arrived.requireOpen();
        if (failure != null) {
            throw failure;
        }
        EventQueue.Signal signal = arrived.poll(nanos);
        if (signal == null) {
            return false;
        }
        next = signal.event();
        failure = signal.failure();
        resumeTs = Math.max(resumeTs, signal.passed() + 1);
        if (failure != null) {
            throw failure;
        }
        return true;
    }
}
