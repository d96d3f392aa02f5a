package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.FoldEvents;
import io.statehouse.proto.agent.EventContract.FoldInfo;
import io.statehouse.proto.agent.EventContract.ListReducers;
import io.statehouse.proto.agent.EventContract.ReducerInfo;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Folds event sessions with the reducers that an operator installed.
 *
 * <p>Reading a page alternates with running the reducer, so that no view is held while plug-in code runs. Intermediate
 * states are cached, so the retry of a fold that timed out resumes from there.
 */
public final class FoldMethods {
    private static final long PAGE_EVENTS_MAX = 1_000;
    private static final int REASON_CHARS_MAX = 200;
    private static final long CACHE_BYTES_MAX = 64L << 20;

    private final StateCache cache = new StateCache(CACHE_BYTES_MAX);
    private final Reducers reducers;

    public FoldMethods(Reducers reducers) {
        this.reducers = reducers;
    }

    public Map<String, Method> all() {
        return Map.ofEntries(Method.of(EventContract.FOLD, this::fold), Method.of(EventContract.REDUCERS, this::list));
    }

    private List<ReducerInfo> list(MethodCall call, ListReducers request) {
        return reducers.all().stream()
                .map(reducer -> new ReducerInfo(reducer.name(), reducer.version()))
                .toList();
    }

    /**
     * The parameters of one fold.
     *
     * @param before the number that precedes the session's first event
     * @param last the number of the last event to fold
     * @param end the deadline, in terms of {@link System#nanoTime}
     */
    private record Fold(
            MethodCall call, String id, LoadedReducer reducer, long before, long last, long end, CommitTs lastErasure) {
        StateCache.Key key() {
            return new StateCache.Key(EventKeys.of(call, id).agent(), reducer.name(), reducer.version(), lastErasure);
        }
    }

    private FoldInfo fold(MethodCall call, FoldEvents request) {
        String id = request.id();
        LoadedReducer reducer = reducers.require(request.reducer());
        EventKeys keys = EventKeys.of(call, id);
        long end = call.endOfWait(reducers.config().timeMax().toMillis());
        long last = call.query(ReadPoint.NOW, view -> EventReads.count(view, keys, id));
        // States that were cached before an erasure may hold erased events.
        CommitTs lastErasure = call.query(ReadPoint.HERE, StateView::lastErasure);
        long before = call.query(ReadPoint.HERE, view -> SessionDocuments.firstSequence(view, keys)) - 1;
        Fold fold = new Fold(call, id, reducer, before, Math.max(before, last), end, lastErasure);
        FoldedState cached = cache.find(fold.key());
        // A state from before a purge is that of the session's earlier events.
        FoldedState folded = cached == null || cached.sequence() <= before ? null : cached;
        while (folded == null || folded.sequence() < last) {
            folded = page(fold, folded);
        }
        return new FoldInfo(id, folded.sequence(), reducer.name(), reducer.version(), ContractCodec.raw(folded.tree()));
    }

    private FoldedState page(Fold fold, @Nullable FoldedState before) {
        long from = before == null ? fold.before : before.sequence();
        ReducerRun run = new ReducerRun(fold.reducer.code(), reducers.config().snapshotEvents(), from);
        try {
            return fold.reducer.call(
                    fold.call.caller().authority().account(), () -> run.fold(before, events(fold, from)), fold.end);
        } catch (ExecutionException e) {
            throw failed(fold, run, e.getCause());
        } catch (TimeoutException e) {
            throw fold.reducer.overloaded(
                    "was at event " + run.sequence() + " of " + fold.last + " of session " + fold.id
                            + " when it timed out (agent.reducer.time.max.ms)",
                    "agentReducerTimeMaxMs");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusals.notReady("this node is stopping");
        } finally {
            FoldedState mark = run.mark();
            if (mark != null) {
                cache.keep(fold.key(), mark);
            }
        }
    }

    private static List<JsonNode> events(Fold fold, long after) {
        if (after == fold.last) {
            return List.of();
        }
        EventKeys keys = EventKeys.of(fold.call, fold.id);
        int limit = (int) Math.min(PAGE_EVENTS_MAX, fold.last - after);
        return fold.call.query(ReadPoint.NOW, view -> EventReads.consecutive(view, keys, fold.id, after + 1, limit));
    }

    private static ServiceException failed(Fold fold, ReducerRun run, @Nullable Throwable cause) {
        // The read between two runs failed, not the reducer.
        if (cause instanceof ServiceException ours) {
            return ours;
        }
        String reason = String.valueOf(cause);
        return new ServiceException(
                ErrorKind.RULE_BROKEN,
                "reducer " + fold.reducer + " failed after event " + run.sequence() + " of session " + fold.id + ": "
                        + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)),
                Map.of("reducer", fold.reducer.name(), "sequence_number", Long.toString(run.sequence())));
    }
}
