package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.HistoryLine;
import io.statehouse.cluster.check.history.HistoryLine.WatchDelivered;
import io.statehouse.cluster.check.history.ObservedWatch;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.order.CommitWindows.Window;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Relates commit timestamps to the harness's clock: which commits had happened by a given time, and which began later.
 */
final class Axis {
    /** The highest commit known to have happened, by the time at which it was observed. */
    private final NavigableMap<Long, Evidence> reached = new TreeMap<>();

    /** The lowest commit_ts of the commits that began at or after each time. */
    private final NavigableMap<Long, Long> begun = new TreeMap<>();

    /**
     * @param call the call that observed the commit, or null for a watch
     */
    record Evidence(long commitTs, @Nullable Call call) {}

    Axis(History history, Collection<Window> windows) {
        for (Window window : windows) {
            reach(window.returnNanos(), window.commitTs(), window.call());
            begun.merge(window.callNanos(), window.commitTs(), Math::min);
        }
        for (Call call : history.calls()) {
            if (call.isOk() && call.response() instanceof Response.Seen seen) {
                reach(call.returnNanos(), seen.readTs().value(), call);
            }
        }
        for (ObservedWatch stream : history.watches()) {
            for (HistoryLine message : stream.messages()) {
                if (message instanceof WatchDelivered delivered) {
                    reach(delivered.nanos(), delivered.commit().commitTs().value(), null);
                }
            }
        }
        var furthest = new Evidence(0, null);
        for (var known : reached.entrySet()) {
            if (known.getValue().commitTs() < furthest.commitTs()) {
                known.setValue(furthest);
            } else {
                furthest = known.getValue();
            }
        }
        long lowest = Long.MAX_VALUE;
        for (var commit : begun.descendingMap().entrySet()) {
            lowest = Math.min(lowest, commit.getValue());
            commit.setValue(lowest);
        }
    }

    /** Skips redundant evidence: there may be a million reads, and most add nothing to the commits before them. */
    private void reach(long nanos, long commitTs, @Nullable Call call) {
        var known = reached.floorEntry(nanos);
        if (known == null || known.getValue().commitTs() < commitTs) {
            reached.put(nanos, new Evidence(commitTs, call));
        }
    }

    /** Returns the highest commit known to have happened before this time, or null. */
    @Nullable
    Evidence reachedBefore(long nanos) {
        var last = reached.lowerEntry(nanos);
        return last == null ? null : last.getValue();
    }

    /** Returns the lowest commit that began after this time, or {@link Long#MAX_VALUE} if none did. */
    long firstCommitBegunAfter(long nanos) {
        var first = begun.higherEntry(nanos);
        return first == null ? Long.MAX_VALUE : first.getValue();
    }
}
