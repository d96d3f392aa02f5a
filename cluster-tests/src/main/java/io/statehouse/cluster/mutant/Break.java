package io.statehouse.cluster.mutant;

import org.jspecify.annotations.Nullable;

/** A replacement for a method of the product. */
@FunctionalInterface
public interface Break {
    /**
     * Runs in place of the method.
     *
     * @param self the receiver, or null for a static method
     */
    @Nullable
    Object instead(@Nullable Object self, @Nullable Object[] arguments, Original original) throws Throwable;
}
