package io.statehouse.node.erasure;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Set;

/** Decides whether a label's total counts only erased sessions, so that the label must not outlive them in it. */
final class OrphanedTotals {
    private static final int PAGE_VERSIONS = 32;

    private OrphanedTotals() {}

    /** Returns false at the first version that a remaining session wrote, or that retention has removed. */
    static boolean isOrphaned(StateMachine machine, StateView view, Key total, Set<String> erasedSessions) {
        long newest = Keys.version(view, total);
        while (newest > 0) {
            List<StoredEntry> page = view.versions(total, newest, PAGE_VERSIONS, Long.MAX_VALUE);
            if (page.isEmpty() || page.getFirst().version() != newest) {
                return false;
            }
            for (StoredEntry version : page) {
                CommittedTransaction commit = machine.journal().find(version.commitTs());
                if (commit == null || commit.events().stream().anyMatch(event -> remains(event, erasedSessions))) {
                    return false;
                }
            }
            newest = page.getLast().version() - 1;
        }
        return true;
    }

    /** An earlier erasure has turned its sessions' puts into deletes, or removed them. */
    private static boolean remains(KeyEvent event, Set<String> erasedSessions) {
        Agent agent = event.key().agent();
        return LayerKeys.isOfSession(agent)
                && !(event instanceof KeyEvent.EntryDeleted)
                && !erasedSessions.contains(agent.id().substring(LayerKeys.SESSION.length()));
    }
}
