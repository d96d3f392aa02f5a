package io.statehouse.node.grpc.call;

import io.statehouse.node.error.CallerRefusals;
import io.statehouse.node.limit.LimitLog;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks calls that have started but whose request has not arrived. They hold no call slot, and each is ended when it
 * times out. If there are too many, a call of the caller that has the most is ended.
 */
public final class PendingRequests {
    /** A call times out if fewer bytes of its request than this arrive within one timeout period. */
    static final long PROGRESS_BYTES = 64 << 10;

    /** Number of oldest calls searched for the caller that has the most, so that a caller with one call is spared. */
    private static final int COMPARED_MAX = 64;

    private final LimitLog crowded = new LimitLog("requestsAwaitedMax");
    private final LimitLog late = new LimitLog("callTimeout");
    private final int max;
    private final Duration time;
    private final ConcurrentSkipListMap<Long, ServedCall<?, ?>> calls = new ConcurrentSkipListMap<>();
    private final ConcurrentHashMap<String, Integer> byCaller = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong numbers = new AtomicLong();

    PendingRequests(int max, Duration time) {
        this.max = max;
        this.time = time;
    }

    /**
     * Returns the number for a call about to be added. The call must store it before another thread can end the call.
     */
    long nextNumber() {
        return numbers.incrementAndGet();
    }

    /** Tracks a call until it is removed by its number. */
    void add(long number, ServedCall<?, ?> call) {
        calls.put(number, call);
        byCaller.merge(call.account(), 1, Integer::sum);
        if (count.incrementAndGet() > max) {
            calls.values().stream()
                    .limit(COMPARED_MAX)
                    .max(Comparator.comparingInt(each -> byCaller.getOrDefault(each.account(), 0)))
                    // A burst may have drained during the search, leaving only the calls of others.
                    .filter(_ -> count.get() > max)
                    .ifPresent(this::evict);
        }
    }

    /** Stops tracking a call whose request has arrived or that has ended. */
    void remove(long number) {
        ServedCall<?, ?> call = calls.remove(number);
        if (call != null) {
            count.decrementAndGet();
            byCaller.computeIfPresent(call.account(), (caller, own) -> own == 1 ? null : own - 1);
        }
    }

    /** Ends the calls that have timed out. Called by a timer. */
    public void endLate() {
        for (ServedCall<?, ?> call : calls.values()) {
            if (call.isStalled(time)) {
                long millis = call.millis();
                late.reached(call.account(), time.toMillis(), millis, millis);
                if (call.hasRequest()) {
                    call.endUnlessBegun(CallerRefusals.notBegun(time));
                } else {
                    end(call, "the request did not arrive within " + time.toMillis() + " ms (call.timeout.ms)");
                }
            }
        }
    }

    private void evict(ServedCall<?, ?> call) {
        crowded.reached(call.account(), max, count.get(), byCaller.getOrDefault(call.account(), 0));
        end(call, "the maximum number of calls (" + max + ") are already waiting for their requests");
    }

    private static void end(ServedCall<?, ?> call, String reason) {
        call.endUnlessBegun(CallerRefusals.noRequest(reason));
    }
}
