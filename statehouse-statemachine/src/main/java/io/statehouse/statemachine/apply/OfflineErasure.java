package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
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
        OfflineErasure offline = new OfflineErasure(state);
        Set<ErasureReceipt.Request> known = new HashSet<>();
        state.erasures().list(0, Integer.MAX_VALUE).forEach(receipt -> known.add(receipt.request()));
        // All names are read first, because one erasure, also a running one, may remove a name that another one refers
        // to.
        CommitTs last = state.progress().commitTs();
        Map<ErasureReceipt.Request, ErasureScope> scopes = new LinkedHashMap<>();
        list.stream()
                .filter(receipt -> known.add(receipt.request()))
                .forEach(receipt -> scopes.put(receipt.request(), offline.scopeOf(receipt, last)));
        scopes.values().removeIf(scope -> scope.targets().isEmpty());
        offline.finishRunning();
        scopes.forEach(offline::erase);
        return scopes.size();
    }

    private ErasureScope scopeOf(ErasureReceipt receipt, CommitTs last) {
        List<ErasureTarget> targets = new ArrayList<>();
        for (ErasureReceipt.Anchor anchor : receipt.anchors()) {
            if (!anchor.commitTs().isAfter(last)) {
                KeyEvent event = eventOf(anchor, receipt.number());
                Key key = event.key();
                String agent = key.agent().id();
                targets.add(
                        switch (anchor.kind()) {
                            case NAMESPACE -> ErasureTarget.namespace();
                            case AGENT -> ErasureTarget.agent(agent);
                            case PREFIX ->
                                ErasureTarget.prefix(
                                        agent,
                                        key.name()
                                                .substring(
                                                        0,
                                                        Math.min(
                                                                anchor.prefixLength(),
                                                                key.name().length())));
                            case VERSION -> ErasureTarget.version(key, event.version(), anchor.commitTs());
                            case KEY -> ErasureTarget.key(agent, key.name());
                            case PAST -> ErasureTarget.past(agent, key.name()).sparing(anchor.sparedVersion());
                        });
            }
        }
        targets.removeIf(target ->
                target.kind() == ErasureTarget.Kind.PREFIX && target.name().isEmpty());
        return new ErasureScope(
                receipt.request().namespace(), targets, receipt.request().withNames());
    }

    private KeyEvent eventOf(ErasureReceipt.Anchor anchor, long number) {
        JournalRecord record = state.journal().record(anchor.commitTs());
        List<KeyEvent> events = record.commit().events();
        if (!HexFormat.of().formatHex(record.chainHash()).equals(anchor.chainHash())
                || anchor.operation() >= events.size()) {
            throw new IllegalArgumentException("erasure " + number + " refers to a commit " + anchor.commitTs()
                    + " that differs from the backup's; use the list of the cluster that the backup was taken from");
        }
        return events.get(anchor.operation());
    }

    private void erase(ErasureReceipt.Request request, ErasureScope scope) {
        if (state.featureLevel() < FeatureLevel.ERASURE) {
            step(execution -> execution.execute(List.of(new RaiseFeatureLevel(FeatureLevel.ERASURE))));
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
        Stamp stamp = new Stamp(state.logWallMillis(), state.chainHash());
        boolean unused = state.apply(state.applied(), stamp, commit -> {}, execution -> {
            work.accept(execution);
            return true;
        });
    }
}
