package io.statehouse.node.expiry;

import io.statehouse.node.agent.run.EndedRun;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.view.PageRequest;
import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An unfinished turn, which keeps its thread from expiring.
 *
 * <p>Cancelling a run does not change its thread, so only the session tells that the turn was given up. The session may expire first.
 * It then deletes a key that is named after the turn, and that tombstone outlasts retention and the horizon.
 *
 * @param since the commit with which the turn began, or a later one
 * @param isInterrupt whether the thread waits for an answer; otherwise it has a next step, which a failed run leaves too
 */
record PendingWork(CommitTs since, boolean isInterrupt) {
    /** An expiring session looks for its threads in this many namespaces, and in all that have an idle time. */
    private static final int NAMESPACES_MAX = 1_000;

    /** Returns the interrupt that a key stores. */
    static PendingWork interrupt(IdleState state, Key key) {
        return new PendingWork(state.writtenAt(key), true);
    }

    /** Returns whether a session with one of a thread's ids has given this turn up, in any namespace. */
    boolean isGivenUp(IdleState state, Collection<String> ids) {
        return state.recording().stream()
                .map(state::in)
                .flatMap(there -> ids.stream().map(id -> EventKeys.of(there, id)))
                .anyMatch(keys -> state.wasDeleted(tombstone(keys)) || isEndedBy(EndedRun.last(state.view(), keys)));
    }

    /** Adds the tombstones of the turns that an expiring session has given up. */
    static void recordGivenUp(IdleState state, String id, Removal removal) {
        EventKeys keys = EventKeys.of(state, id);
        EndedRun last = EndedRun.last(state.view(), keys);
        if (last == null || (last.status() != RunStatus.CANCELLED && last.status() != RunStatus.FAILED)) {
            return;
        }
        var first = new PageRequest("", null, NAMESPACES_MAX, Long.MAX_VALUE);
        Stream.concat(
                        state.machine().idleTimes().keySet().stream(),
                        state.view().namespaces(TimelineId.MAIN, first).items().stream())
                .distinct()
                .flatMap(namespace -> of(state.in(namespace), id))
                .filter(work -> work.isEndedBy(last))
                .forEach(work -> removal.delete(work.tombstone(keys)));
    }

    private static Stream<PendingWork> of(IdleState state, String id) {
        Stream<PendingWork> inAgents = ThreadIds.agentsOf(id).stream()
                .map(state::agent)
                .filter(agent -> state.hasKeys(agent, ""))
                .flatMap(agent -> {
                    Markers markers = Markers.of(state, agent);
                    return StoredThread.pendingWork(state, StoredThread.allIn(state, agent, markers), markers);
                });
        return Stream.concat(inAgents, PydanticKeys.pendingWork(state, id));
    }

    private boolean isEndedBy(@Nullable EndedRun run) {
        return run != null
                && run.at().isAfter(since)
                && (run.status() == RunStatus.CANCELLED || (run.status() == RunStatus.FAILED && !isInterrupt));
    }

    private Key tombstone(EventKeys keys) {
        return keys.agent().key("given-up/" + since.value());
    }
}
