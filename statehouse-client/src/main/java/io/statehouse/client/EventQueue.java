package io.statehouse.client;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Passes the events of a feed to a single reader thread, and requests more as they are consumed. */
final class EventQueue implements EventFeed.Sink, AutoCloseable {
    private static final int REFILL = EventFeed.WINDOW / 2;

    /** An event, a progress mark or a failure. A signal with none of these marks the end of the feed. */
    record Signal(
            @Nullable Event event, long passed, @Nullable StatehouseException failure) {}

    private static final Signal END = new Signal(null, -1, null);

    // Holds at most WINDOW events. Progress marks arrive every few seconds, and only while there is demand.
    private final BlockingQueue<Signal> arrived = new LinkedBlockingQueue<>();
    private final String name;
    private final EventFeed<?, ?> feed;
    private int taken;
    private volatile boolean closed;

    /** Starts the feed. {@code name} identifies it in error messages. */
    EventQueue(String name, CallSender caller, FeedPosition<?, ?> position) {
        this.name = name;
        this.feed = new EventFeed<>(caller, position, this);
        feed.request(EventFeed.WINDOW);
        feed.start();
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the " + name + " is closed");
        }
    }

    /** Waits for the next signal, and returns null on timeout. */
    @Nullable
    Signal poll(long nanos) {
        try {
            Signal signal = arrived.poll(nanos, TimeUnit.NANOSECONDS);
            requireOpen();
            return signal;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StatehouseException.Unavailable("interrupted while waiting for an event", e);
        }
    }

    /** Records that the reader consumed an event, and requests more after every half window. */
    void taken() {
        if (++taken == REFILL) {
            taken = 0;
            feed.request(REFILL);
        }
    }

    /** Stops the feed and wakes the waiting reader. */
    @Override
    public void close() {
        closed = true;
        feed.cancel();
        arrived.add(END);
    }

    @Override
    public void event(Event event) {
        arrived.add(new Signal(event, -1, null));
    }

    @Override
    public void passed(long commitTs) {
        // Do not queue the same progress mark twice.
        Signal mark = new Signal(null, commitTs, null);
        if (!arrived.contains(mark)) {
            arrived.add(mark);
        }
    }

    @Override
    public void end() {
        arrived.add(END);
    }

    @Override
    public void fail(StatehouseException failure) {
        arrived.add(new Signal(null, -1, failure));
    }
}
