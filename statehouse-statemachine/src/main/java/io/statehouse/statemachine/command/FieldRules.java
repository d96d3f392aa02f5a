package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Limits;
import org.jspecify.annotations.Nullable;

/** Validates the fields of a request and records the refusal for the first rule that is violated. */
public final class FieldRules {
    private final Limits limits;
    private @Nullable Reply violation;

    public FieldRules(Limits limits) {
        this.limits = limits;
    }

    public Limits limits() {
        return limits;
    }

    /** Returns the refusal for the first violated rule, or null if there is none. */
    public @Nullable Reply violation() {
        return violation;
    }

    /** Requires a condition to hold. The reason, such as "is empty", appears in the refusal. */
    public void require(boolean holds, String field, String reason) {
        if (violation == null && !holds) {
            violation = new Reply.Invalid(field, reason);
        }
    }

    /** Requires a number not to exceed the named limit. */
    public void atMost(String limit, long max, long actual) {
        if (violation == null && actual > max) {
            violation = new Reply.LimitExceeded(limit, max, actual);
        }
    }

    public void notNegative(String field, long number) {
        require(number >= 0, field, "is negative");
    }

    /** Requires a string to be nonempty and at most {@code bytesMax} bytes long. */
    public void text(String field, String value, String limit, int bytesMax) {
        require(!value.isEmpty(), field, "is empty");
        atMost(limit, bytesMax, Sizes.of(value));
    }

    /** Validates a namespace name or another id. */
    public void id(String field, String value) {
        text(field, value, "idBytesMax", limits.idBytesMax());
    }

    public void origin(CommitOrigin origin) {
        atMost("originBytesMax", limits.originBytesMax(), Sizes.of(origin));
    }
}
