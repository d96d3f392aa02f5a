package io.statehouse.cluster.check.history;

import io.statehouse.cluster.check.history.HistoryLine.WatchOpened;
import java.util.List;

/**
 * The messages of one watch stream, in order.
 *
 * @param messages deliveries, progress notifications and the end
 */
public record ObservedWatch(WatchOpened opened, List<HistoryLine> messages) {
    public ObservedWatch {
        messages = List.copyOf(messages);
    }
}
