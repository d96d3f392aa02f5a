package io.statehouse.statemachine;

import org.jspecify.annotations.Nullable;

/**
 * A quantity of work, in operations or bytes, that a step of apply may spend.
 *
 * <p>A step checks {@link #hasRoom} before an item and spends afterwards, so the last item may exceed the allowance and every step
 * makes progress. What is spent must be the same on every replica. Not thread-safe.
 */
public final class Allowance {
    private final @Nullable Allowance parent;
    private final long max;
    private long spent;

    private Allowance(@Nullable Allowance parent, long max) {
        this.parent = parent;
        this.max = max;
    }

    public static Allowance of(long max) {
        return new Allowance(null, max);
    }

    public static Allowance unlimited() {
        return of(Long.MAX_VALUE);
    }

    /** Returns an allowance of at most {@code max} whose spending also counts against this one. */
    public Allowance share(long max) {
        return new Allowance(this, max);
    }

    /** Returns a share of half of what is left, and at least 1. */
    public Allowance half() {
        return share(Math.max(1, (max - spent) / 2));
    }

    public boolean hasRoom() {
        return spent < max && (parent == null || parent.hasRoom());
    }

    public void spend(long amount) {
        spent += amount;
        if (parent != null) {
            parent.spend(amount);
        }
    }

    public long spent() {
        return spent;
    }
}
