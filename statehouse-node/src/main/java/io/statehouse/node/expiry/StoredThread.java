package io.statehouse.node.expiry;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A thread in an agent, which a marker declares or a layout recognizes.
 *
 * <p>If both are known, the layout can only keep more than the marker: a named key with a foreign value, and a thread whose values
 * show pending work. A merge, an import or a revert can make a stale marker look current.
 *
 * @param layout null for an adapter that this release does not know
 * @param marker null for a thread without a current marker
 */
record StoredThread(
        Agent agent,
        @Nullable ThreadLayout layout,
        @Nullable ThreadMarker marker) {
    /** Returns an agent's threads, the declared ones first. */
    static List<StoredThread> allIn(IdleState state, Agent agent, Markers markers) {
        List<StoredThread> threads = new ArrayList<>();
        for (ThreadMarker marker : markers.all()) {
            if (marker.isCurrent(state) || marker.isOrphaned(state)) {
                threads.add(new StoredThread(agent, marker.layout(), marker));
            }
        }
        for (ThreadLayout layout : ThreadLayout.values()) {
            if (threads.stream().noneMatch(thread -> thread.layout() == layout) && layout.isIn(state, agent)) {
                threads.add(new StoredThread(agent, layout, null));
            }
        }
        return threads;
    }

    /** Returns the work that an agent's threads and its stale markers wait for. */
    static Stream<PendingWork> pendingWork(IdleState state, List<StoredThread> threads, Markers markers) {
        Stream<@Nullable PendingWork> ofStale = markers.all().stream()
                .filter(marker -> !marker.isCurrent(state))
                .map(marker -> marker.pendingWork(state));
        Stream<@Nullable PendingWork> ofThreads = threads.stream().map(thread -> thread.pendingWork(state));
        return Stream.concat(ofThreads, ofStale).filter(Objects::nonNull);
    }

    private @Nullable PendingWork pendingWork(IdleState state) {
        PendingWork declared = marker == null ? null : marker.pendingWork(state);
        PendingWork shown = layout == null ? null : layout.pendingWork(state, agent);
        if (declared == null || shown == null) {
            return declared == null ? shown : declared;
        }
        // Only the layout can tell with which commit the turn began.
        return new PendingWork(shown.since(), shown.isInterrupt() || declared.isInterrupt());
    }

    /** Returns whether this is a log whose head still exists. The head has a rule of its own, and goes first. */
    boolean awaitsItsHead(IdleState state) {
        return layout != null && layout.isLog() && marker != null && marker.isCurrent(state);
    }

    /** Adds what only the first commit of an expiry does. */
    void begin(IdleState state, Removal removal) {
        if (layout != null) {
            layout.begin(state, agent, removal);
        } else if (marker != null && marker.isCurrent(state)) {
            removal.deleteUnchanged(marker.head());
            removal.countConversation();
        }
    }

    /** Returns the thread's keys in the order in which they are deleted. */
    Stream<Key> keys(IdleState state) {
        if (marker == null) {
            return Objects.requireNonNull(layout).keys(state, agent);
        }
        return layout == null ? marker.namedKeys(state) : layout.keys(state, marker);
    }

    /** Adds what the last commit of an expiry does: it deletes the adapter's marker, even a stale one. */
    void finish(IdleState state, Removal removal) {
        Markers.of(state, agent).all().stream()
                .filter(one ->
                        marker == null ? one.layout() == layout : one.key().equals(marker.key()))
                .forEach(one -> removal.delete(one.key()));
    }
}
