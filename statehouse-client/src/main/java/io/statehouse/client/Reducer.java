package io.statehouse.client;

/**
 * A pure function that folds a session's events into a state; see {@link AgentClient#fold(String, Reducer)}.
 *
 * <p>Implementations must be deterministic and must not modify their arguments. A saved state and the sequence number
 * of its last event can then replace all earlier events, and folding can resume from there at any time.
 *
 * @param <S> the type of the state, which should be immutable, such as a record
 */
public interface Reducer<S> {
    /** {@return the state of a session without events} */
    S initial();

    /**
     * {@return the state after one more event}
     *
     * @param state the state before the event
     * @param event the next event
     */
    S apply(S state, SessionEvent event);
}
