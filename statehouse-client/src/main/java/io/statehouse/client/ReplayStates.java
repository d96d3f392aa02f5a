package io.statehouse.client;

import io.statehouse.proto.v1.EventFilter;
import io.statehouse.proto.v1.ReplayRequest;
import java.util.Collections;
import java.util.Iterator;
import java.util.SortedMap;
import java.util.TreeMap;

/** Applies the events of one agent in order, and yields its state after each. */
final class ReplayStates implements Iterator<ReplayStep> {
    private final Iterator<Event> events;
    private final SortedMap<String, Entry> state;

    ReplayStates(Iterator<Event> events, SortedMap<String, Entry> state) {
        this.events = events;
        this.state = state;
    }

    /** Reads the agent's state just before the first event of the replay. */
    static SortedMap<String, Entry> before(ReplayRequest request, CallSender caller) {
        if (request.getAgentId().isEmpty()
                || request.getReverse()
                || !request.getFilter().equals(EventFilter.getDefaultInstance())) {
            throw new IllegalStateException("states are available only for a forward, unfiltered replay of one agent");
        }
        SortedMap<String, Entry> state = new TreeMap<>();
        if (request.getStartTs() > 1) {
            var placed = caller.with(caller.options().namespace(request.getNamespace()));
            var reads = new Reads(placed);
            var range = Range.of(request.getAgentId()).read(Read.linearizable().asOf(request.getStartTs() - 1));
            var entries =
                    new Listing<>(placed.await(reads.scan(range, null)), page -> placed.await(reads.scan(range, page)));
            entries.forEach(entry -> state.put(entry.key(), entry));
        }
        return state;
    }

    @Override
    public boolean hasNext() {
        return events.hasNext();
    }

    @Override
    public ReplayStep next() {
        Event event = events.next();
        for (Operation operation : event.operations()) {
            String key = operation.key().key();
            if (operation.value() == null) {
                state.remove(key);
            } else {
                state.put(
                        key,
                        new Entry(
                                key,
                                operation.value(),
                                operation.version(),
                                event.commitTs(),
                                event.committedAt(),
                                event.commitTs()));
            }
        }
        return new ReplayStep(event, Collections.unmodifiableMap(state));
    }
}
