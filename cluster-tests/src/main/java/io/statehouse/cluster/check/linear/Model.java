package io.statehouse.cluster.check.linear;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object.
 *
 * @param <S> its states, compared with equals
 * @param <O> its operations, each with its response
 */
interface Model<S, O> {
    S initial();

    /** Returns the state after the operation, or null if its response is impossible in this state. */
    @Nullable
    S step(S state, O operation);
}
