package io.statehouse.client;

import io.statehouse.proto.v1.ReplayRequest;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over past events, streamed from the server. A replay only lists history; it does not execute anything.
 *
 * <p>If the serving node fails, the replay resumes on another node without gaps or duplicates. At most 256 events are
 * buffered. Close it after use. Only {@link #close()} is thread-safe.
 */
public final class Replay implements Iterator<Event>, AutoCloseable {
    private final CallSender caller;
    private final ReplayRequest request;
    private final EventQueue arrived;
    private EventQueue.@Nullable Signal next;
    private boolean hasBegun;

    Replay(CallSender caller, ReplayRequest request) {
        this.caller = caller;
        this.request = request;
        this.arrived = new EventQueue("replay", caller, new ReplayPosition(request));
    }

    /**
     * Blocks until the next event arrives or the replay ends.
     *
     * @return whether there is another event
     * @throws StatehouseException.Refused if the server rejects the replay, for example with {@code COMPACTED}
     * @throws StatehouseException.Unavailable if no node resumes the replay before the call timeout
     * @throws IllegalStateException if the replay was closed before it ended
     */
    @Override
    public boolean hasNext() {
        arrived.requireOpen();
        while (next == null) {
            next = arrived.poll(Long.MAX_VALUE);
        }
        if (next.failure() != null) {
            throw next.failure();
        }
        return next.event() != null;
    }

    /**
     * {@return the next event, blocking and failing as {@link #hasNext()} does}
     *
     * @throws NoSuchElementException if the replay has ended
     */
    @Override
    public Event next() {
        if (!hasNext() || next == null || next.event() == null) {
            throw new NoSuchElementException("the replay has ended");
        }
        Event event = next.event();
        next = null;
        hasBegun = true;
        arrived.taken();
        return event;
    }

    /**
     * {@return an iterator that pairs each event with the agent's state after it} A replay that starts partway through
     * history first loads the state at that point. Only the latest state is kept in memory.
     *
     * @throws IllegalStateException if the replay does not cover exactly one agent, runs backward, filters events, or
     *     has already returned an event
     */
    public Iterator<ReplayStep> states() {
        if (hasBegun) {
            throw new IllegalStateException("the replay has already started; request its states before iterating");
        }
        return new ReplayStates(this, ReplayStates.before(request, caller));
    }

    /** {@return the remaining events as a stream} Closing the stream closes the replay. */
    public Stream<Event> stream() {
        int order = Spliterator.ORDERED | Spliterator.NONNULL;
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(this, order), false)
                .onClose(this::close);
    }

    /**
     * Cancels the replay, including on the server. A thread waiting for an event gets an {@link IllegalStateException}.
     */
    @Override
    public void close() {
        arrived.close();
    }
}
