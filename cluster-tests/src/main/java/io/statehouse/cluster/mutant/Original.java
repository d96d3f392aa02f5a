package io.statehouse.cluster.mutant;

import org.jspecify.annotations.Nullable;

/** The unmodified implementation of a mutated method. */
public interface Original {
    /** Calls the method, possibly with different arguments than the caller's. */
    @Nullable
    Object call(@Nullable Object... arguments) throws Throwable;
}
