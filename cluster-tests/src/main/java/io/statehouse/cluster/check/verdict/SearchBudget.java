package io.statehouse.cluster.check.verdict;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The cost at which a search gives up as undecided.
 *
 * @param statesMax the number of memoized states per key
 * @param time the limit for the whole check
 * @param nanos the clock that measures it
 */
public record SearchBudget(long statesMax, Duration time, LongSupplier nanos) {
    private static final long STATES = 1_000_000;
    private static final Duration TIME = Duration.ofMinutes(5);

    public static SearchBudget standard() {
        return new SearchBudget(STATES, TIME, System::nanoTime);
    }
}
