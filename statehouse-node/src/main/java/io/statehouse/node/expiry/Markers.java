package io.statehouse.node.expiry;

import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The thread markers of one agent. The Java adapters can share an agent, so there may be several.
 *
 * @param isExempt whether one of them declares no thread, which keeps the sweep away from the whole agent
 */
record Markers(List<ThreadMarker> all, boolean isExempt) {
    private static final int MARKERS_MAX = 8;

    static Markers of(IdleState state, Agent agent) {
        List<Key> keys =
                state.first(agent, LayerKeys.THREAD_MARKERS, MARKERS_MAX + 1).toList();
        List<ThreadMarker> all = keys.stream()
                .map(key -> ThreadMarker.read(state, key))
                .filter(Objects::nonNull)
                .toList();
        return new Markers(all, all.size() < keys.size() || keys.size() > MARKERS_MAX);
    }

    /** Returns whether a current marker declares a key as the head of a thread in this layout. */
    boolean declare(IdleState state, Key head, ThreadLayout layout) {
        return all.stream()
                .anyMatch(marker -> marker.head().equals(head) && marker.layout() == layout && marker.isCurrent(state));
    }

    Stream<PendingWork> pendingWork(IdleState state) {
        return all.stream().map(marker -> marker.pendingWork(state)).filter(Objects::nonNull);
    }

    /** Returns whether the markers forbid the expiry of the thread with one of these ids. */
    boolean keep(IdleState state, List<String> ids) {
        return isExempt || pendingWork(state).anyMatch(work -> !work.isGivenUp(state, ids));
    }
}
