package io.statehouse.node.agent.session;

import io.statehouse.node.reducer.SessionReducer;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs a reducer over a page of events. Other threads can read its progress, even if it never terminates. */
final class ReducerRun {
    private final SessionReducer code;
    private final int snapshotEvents;
    private final AtomicLong sequence;
    private volatile @Nullable FoldedState mark;

    /**
     * Creates a run.
     *
     * @param snapshotEvents the number of events between state snapshots; 0 disables them
     * @param sequence the number of the last event before the page
     */
    ReducerRun(SessionReducer code, int snapshotEvents, long sequence) {
        this.code = code;
        this.snapshotEvents = snapshotEvents;
        this.sequence = new AtomicLong(sequence);
    }

    /**
     * Folds the events into a state.
     *
     * @param before the previous state, or null to start from the reducer's initial state
     */
    FoldedState fold(@Nullable FoldedState before, List<JsonNode> events) throws InterruptedException {
        JsonNode state = before == null ? given(code.initial()) : before.tree();
        for (JsonNode event : events) {
            if (Thread.interrupted()) {
                throw new InterruptedException("the reducer timed out");
            }
            state = given(code.apply(state, event));
            long number = sequence.incrementAndGet();
            if (snapshotEvents != 0 && number % snapshotEvents == 0) {
                FoldedState marked = FoldedState.of(state, number);
                // Continue from the serialized form, so that a fold resumed from this snapshot gives the same result.
                state = marked.tree();
                mark = marked;
            }
        }
        return FoldedState.of(state, sequence.get());
    }

    private static JsonNode given(JsonNode state) {
        return Objects.requireNonNull(state, "the reducer returned null");
    }

    /** Returns the number of the last folded event. */
    long sequence() {
        return sequence.get();
    }

    /** Returns the latest state snapshot, or null if none was taken. */
    @Nullable
    FoldedState mark() {
        return mark;
    }
}
