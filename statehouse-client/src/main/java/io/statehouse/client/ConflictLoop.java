package io.statehouse.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Retries an action on conflict, until the call timeout elapses.
 *
 * <p>Each conflict means that a competing writer has succeeded. The backoff uses full jitter, so that competitors get
 * time to finish, and is capped early, so that a caller that has lost often does not retry less often than the others.
 */
final class ConflictLoop {
    /**
     * Minimum number of runs, even if they exceed the call timeout. Also the number of consecutive identical conflicts
     * after which the loop gives up: nothing was written in between, so the condition will not become true.
     */
    private static final int RUNS_MIN = 10;

    private static final int DOUBLINGS_MAX = 3;

    private final CallSender caller;

    ConflictLoop(CallSender caller) {
        this.caller = caller;
    }

    <T> T run(Supplier<T> action) {
        long startNanos = System.nanoTime();
        int runsMax = caller.failover().retry().conflictTriesMax();
        String conflict = "";
        int alike = 0;
        for (int run = 1; ; run++) {
            try {
                return action.get();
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
