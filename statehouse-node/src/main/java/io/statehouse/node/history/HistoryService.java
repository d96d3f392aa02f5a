package io.statehouse.node.history;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.EventAccess;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.journal.JournalQuery;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Opens replays and watches, each as a cursor that its reader advances. */
public final class HistoryService {
    private final ReplicatedLog log;
    private final LimitGuard guard;
    private final StateService state;

    public HistoryService(StateService state, StateService.Node node) {
        this.log = node.log();
        this.guard = node.guard();
        this.state = state;
    }

    /**
     * Opens a cursor over a fixed range that excludes later commits. The cursor fails if it starts below the retention
     * floor or the floor overtakes it.
     */
    public CompletableFuture<HistoryCursor> open(CallContext caller, HistoryQuery query) {
        String namespace = namespaceOf(query.scope());
        guard.check(query.scope());
        guard.checkPrefix(query.filter().keyPrefix());
        return state.queryHistory(caller, namespace, query.point(), past -> {
            CommitTs at = past.at(query.point().moment()).at();
            CommitTs last = query.to().isAfter(at) ? at : query.to();
            CommitTs first = query.from().equals(CommitTs.ZERO) ? past.floor(query.scope()) : query.from();
            JournalQuery bounded = new JournalQuery(query.scope(), first, last, query.isReverse());
            return new HistoryCursor(
                    new HistoryCursor.Source(log, state.viewer(caller, namespace)),
                    bounded,
                    query.filter(),
                    query.limit());
        });
    }

    /** Opens a watch from a commit, which may be in the future, or by default from the next commit. */
    public CompletableFuture<WatchCursor> watch(
            CallContext caller, JournalQuery.Scope scope, HistoryFilter filter, @Nullable CommitTs start) {
        EventAccess viewer = state.viewer(caller, namespaceOf(scope));
        viewer.require();
        guard.check(scope);
        guard.checkPrefix(filter.keyPrefix());
        var range = new WatchCursor.Range(scope, filter, viewer);
        if (start != null && isOnMain(scope)) {
            return CompletableFuture.completedFuture(new WatchCursor(log, range, start));
        }
        // A node that has not caught up yet may not know the timeline.
        return state.queryHistory(caller, viewer.namespace(), ReadPoint.NOW, past -> {
            past.requireTimeline(scope);
            return new WatchCursor(
                    log, range, start == null ? past.present().at().next() : start);
        });
    }

    /** Returns the namespace of a scope, or {@code *} for all namespaces. */
    static String namespaceOf(JournalQuery.Scope scope) {
        return switch (scope) {
            case JournalQuery.Scope.Whole whole -> Grant.EVERYWHERE;
            case JournalQuery.Scope.OfNamespace of -> of.namespace();
            case JournalQuery.Scope.OfAgent of -> of.agent().namespace();
        };
    }

    private static boolean isOnMain(JournalQuery.Scope scope) {
        return switch (scope) {
            case JournalQuery.Scope.Whole whole -> true;
            case JournalQuery.Scope.OfNamespace of -> of.timeline().equals(TimelineId.MAIN);
            case JournalQuery.Scope.OfAgent of -> of.agent().timeline().equals(TimelineId.MAIN);
        };
    }
}
