package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extends the {@link SessionIndex} by one bounded commit when a new session finds enough others unindexed. */
final class SessionIndexer {
    /** How many unindexed sessions are worth a commit; a lookup reads about this many in addition to its results. */
    static final int BACKLOG_MIN = 64;

    private static final Logger LOG = LoggerFactory.getLogger(SessionIndexer.class);

    /** Leaves room for the last session's labels and the mark within one transaction. */
    private static final int OPERATIONS_MAX = 900;

    private static final int SESSIONS_MAX = 256;

    /** The catalogues that a call in this process is indexing; concurrent calls would only repeat its work. */
    private static final Set<Key> BUSY = ConcurrentHashMap.newKeySet();

    private SessionIndexer() {}

    /** Runs after a session was committed. A failure is not the caller's: lookups stay correct, and the next session tries again. */
    static void catchUp(MethodCall call) {
        Key catalogue = EventKeys.catalogue(call);
        if (!call.timeline().equals(TimelineId.MAIN) || !BUSY.add(catalogue)) {
            return;
        }
        try {
            if (call.query(ReadPoint.HERE, view -> isBehind(new SessionIndex(view, catalogue)))) {
                call.withNewId().commit(view -> step(call, new SessionIndex(view, catalogue)));
            }
        } catch (ServiceException e) {
            LOG.debug("sessions were not indexed namespace={}", call.namespace(), e);
        } finally {
            BUSY.remove(catalogue);
        }
    }

    private static boolean isBehind(SessionIndex index) {
        return index.newest() - index.indexed() >= BACKLOG_MIN;
    }

    private static Decisions.Step<None> step(MethodCall call, SessionIndex index) {
        if (!isBehind(index)) {
            return MethodCall.answer(None.NULL);
        }
        StateView view = index.view();
        List<KeyOperation> operations = new ArrayList<>();
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(Keys.unchanged(index.mark(), view.find(index.mark())));
        Set<String> seen = new HashSet<>();
        long newest = index.newest();
        // An import of a partial history leaves items with higher numbers, which new sessions will get.
        List<SessionIndex.Listed> batch = index.from(index.indexed() + 1)
                .takeWhile(listed -> listed.number() <= newest)
                .limit(SESSIONS_MAX)
                .toList();
        long reached = newest;
        for (SessionIndex.Listed listed : batch) {
            EventKeys keys = EventKeys.of(call, listed.id());
            StoredEntry session = view.find(keys.session());
            boolean isRepeated = !seen.add(listed.id()) || index.has(listed.id());
            if (isRepeated || SessionRemoval.isEmpty(view, keys)) {
                operations.add(new KeyOperation.Delete(index.item(listed.number())));
            } else {
                operations.addAll(index.add(listed, Keys.document(session)));
                conditions.add(Keys.unchanged(keys.session(), session));
            }
            reached = listed.number();
            if (operations.size() >= OPERATIONS_MAX) {
                break;
            }
        }
        operations.add(new KeyOperation.Put(index.mark(), JsonWriter.write(new JsonNumber(Long.toString(reached)))));
        return MethodCall.propose(operations, conditions);
    }
}
