package io.statehouse.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Runs something until it meets no conflict, as long as a call may take.
 *
 * <p>Each conflict means that a competitor has won. The waits between runs are drawn from the whole range, so that the
 * others find time to finish, and stop growing early, so that who has lost often does not come back more seldom.
 */
final class ConflictLoop {
    /**
     * A body that takes longer than a call may still be run this often; one that meets the same conflict so often with
     * no write in between has a condition that does not become true.
     */
    private static final int RUNS_MIN = 10;

    private static final int DOUBLINGS_MAX = 3;

    private final CallSender caller;

    ConflictLoop(CallSender caller) {
        this.caller = caller;
    }

    <T> T run(Supplier<T> deed) {
        long startNanos = System.nanoTime();
        int runsMax = caller.failover().retry().conflictTriesMax();
        String conflict = "";
        int alike = 0;
        for (int run = 1; ; run++) {
            try {
                return deed.get();
            } catch (StatehouseException.Refused e) {
                String met = e.getMessage() + e.details();
                alike = met.equals(conflict) ? alike + 1 : 1;
                conflict = met;
                boolean isOver = runsMax == Integer.MAX_VALUE
                        && run >= RUNS_MIN
                        && (alike >= RUNS_MIN || !isTimeLeft(startNanos));
                if (e.code() != RefusalCode.CONFLICT || run >= runsMax || isOver) {
                    throw e;
                }
            }
            pause(run - 1);
        }
    }

    private boolean isTimeLeft(long startNanos) {
        return Duration.ofNanos(System.nanoTime() - startNanos)
                        .compareTo(caller.options().callTimeout())
                < 0;
    }

    private void pause(int round) {
        long longest = caller.failover().delay(Math.min(round, DOUBLINGS_MAX)).toNanos();
        var wait = Duration.ofNanos(ThreadLocalRandom.current().nextLong(longest + 1));
        var over = new CompletableFuture<Boolean>();
        caller.failover().after(wait, () -> over.complete(true));
        caller.await(over);
    }
}
