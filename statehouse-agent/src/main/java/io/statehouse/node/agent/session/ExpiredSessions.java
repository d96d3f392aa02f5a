package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Deletes the keys of sessions that have expired, and lets their ids be used again. */
public final class ExpiredSessions {
    /** The reason of a refusal that {@link #restarting} handles. */
    private static final String EXPIRING = "expiring";

    /** Further back in the catalogue, {@link SessionIndexer} deletes the item when it gets there. */
    private static final int UNINDEXED_MAX = 4 * SessionIndexer.BACKLOG_MIN;

    private ExpiredSessions() {}

    /** Returns whether a session has expired and not started again. It may have keys left. */
    public static boolean isExpired(StateView view, EventKeys keys) {
        StoredEntry mark = view.find(keys.expired());
        StoredEntry session = mark == null ? null : view.find(keys.session());
        // Beyond the horizon, the mark may report a later commit than its own.
        return mark != null
                && session != null
                && session.isTombstone()
                && !session.commitTs().isAfter(mark.commitTs());
    }

    /** Returns the deletes of the next commit of a session's expiry. The session is gone with the first. */
    public static List<Key> nextPage(Keyspace space, StateView view, String id) {
        EventKeys keys = EventKeys.of(space, id);
        List<Key> page = new ArrayList<>(isExpired(view, keys) ? List.of() : List.of(keys.session(), keys.expired()));
        SessionIndex index = new SessionIndex(view, EventKeys.catalogue(space));
        long number = index.has(id)
                ? 0
                : index.from(index.indexed() + 1)
                        .limit(UNINDEXED_MAX)
                        .filter(listed -> listed.id().equals(id))
                        .mapToLong(SessionIndex.Listed::number)
                        .findFirst()
                        .orElse(0);
        if (SessionRemoval.deletePage(space, view, id, number) instanceof Decisions.Step.Proposed<?> deletes) {
            deletes.operations().forEach(delete -> page.add(delete.key()));
        }
        return page;
    }

    /** Throws if an expired session has keys left, which would become those of the new one. */
    static void requireEmpty(StateView view, EventKeys keys, String id) {
        if (!SessionRemoval.isEmpty(view, keys)) {
            throw MethodCall.ruleBroken(
                    "event session " + id + " has expired and is being deleted; try again", EXPIRING);
        }
    }

    /** Runs a commit that may create a session. If an expiry is in progress, completes that first, without waiting for the leader. */
    static <T> T restarting(MethodCall call, String id, Supplier<T> commit) {
        try {
            return commit.get();
        } catch (ServiceException e) {
            if (!EXPIRING.equals(e.details().get("reason"))) {
                throw e;
            }
            SessionRemoval.finishExpiry(call, id);
            return commit.get();
        }
    }
}
