package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies defaults to optional parameters. */
public final class Defaults {
    private Defaults() {}

    public static long or(@Nullable Long value, long fallback) {
        return value == null ? fallback : value;
    }

    public static boolean isTrue(@Nullable Boolean flag) {
        return flag != null && flag;
    }

    public static <T> List<T> orEmpty(@Nullable List<T> items) {
        return items == null ? List.of() : items;
    }

    /** Returns the size of a page, which is at least 1. */
    public static int limit(@Nullable Long limit, long fallback) {
        return (int) Math.max(1, or(limit, fallback));
    }

    /** Returns {@code ttl_ms}, which must not be 0. */
    public static long ttl(@Nullable Long ttlMs, Duration fallback) {
        long ttl = or(ttlMs, fallback.toMillis());
        if (ttl == 0) {
            throw Refusals.invalid("ttl_ms", "0; it must be at least 1");
        }
        return ttl;
    }
}
