package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.erasure.Anchors;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.Horizon;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies erasures to a restored backup, before any node uses it.
 *
 * <p>The result depends only on the backup and the list, so members that are restored separately start with the same state. The log
 * position and log time do not change.
 */
public final class OfflineErasure {
    private final StateMachine state;

    private OfflineErasure(StateMachine state) {
        this.state = state;
    }

    /**
     * Finishes the erasures that were running when the backup was taken, and applies those of a list that it does not have.
     *
     * @return the number of listed erasures that found data in the backup
     * @throws IllegalArgumentException if a listed erasure belongs to a different history
     */
    public static int apply(StateMachine state, List<ErasureReceipt> list) {
        return apply(state, list, scopes -> {});
    }

    /** Like {@link #apply(StateMachine, List)}, and passes the scopes of the listed erasures to {@code before} while their data exists. */
    public static int apply(StateMachine state, List<ErasureReceipt> list, Consumer<List<ErasureScope>> before) {
        OfflineErasure offline = new OfflineErasure(state);
        // All names are read first, because one erasure, also a running one, may remove a name that another one refers
        // to.
        CommitTs last = state.progress().commitTs();
        Map<ErasureReceipt.Request, ErasureScope> scopes = new LinkedHashMap<>();
        missing(state, list)
                .forEach(receipt ->
                        scopes.put(receipt.request(), Anchors.scopeOf(receipt, last, state.journal()::record)));
        scopes.values().removeIf(scope -> scope.targets().isEmpty());
        before.accept(List.copyOf(scopes.values()));
        offline.finishRunning();
        scopes.forEach(offline::erase);
        return scopes.size();
    }

    /**
     * Returns the listed erasures that a state lacks, and that ran after the horizon had removed names which the state may still have.
     * A receipt finds its targets through commits, so it cannot lead to those names.
     */
    public static List<ErasureReceipt> incomplete(StateMachine state, List<ErasureReceipt> list) {
        Horizon horizon = state.horizon();
        return missing(state, list).stream()
                .filter(receipt -> mayFollowRemovals(receipt.request(), horizon))
                .toList();
    }

    private static boolean mayFollowRemovals(ErasureReceipt.Request request, Horizon horizon) {
        return request.featureLevel() >= FeatureLevel.HORIZON_IN_RECEIPTS
                ? request.horizonRemovals() > horizon.removals()
                : request.featureLevel() >= FeatureLevel.HORIZON && horizon.isOn();
    }

    private static List<ErasureReceipt> missing(StateMachine state, List<ErasureReceipt> list) {
        Set<ErasureReceipt.Request> known = new HashSet<>();
        state.erasures().list(0, Integer.MAX_VALUE).forEach(receipt -> known.add(receipt.request()));
        return list.stream().filter(receipt -> known.add(receipt.request())).toList();
    }

    private void erase(ErasureReceipt.Request request, ErasureScope scope) {
        if (state.featureLevel() < request.featureLevel()) {
            step(execution -> execution.execute(List.of(new RaiseFeatureLevel(request.featureLevel()))));
        }
        step(execution -> execution.eraser().begin(request, scope, null));
        finishRunning();
    }

    private void finishRunning() {
        while (state.erasures().isAnyRunning()) {
            step(execution -> execution.eraser().tick());
        }
    }

    private void step(Consumer<Execution> work) {
        OfflineRestore.step(state, work);
    }
}
