package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the idle threads that adapters store in agents of their own.
 *
 * <p>A thread that exceeds one commit is hidden by the first, which leaves a marker for the next. If the user returns in between,
 * the keys that no read can reach stay until the new conversation expires, since an adapter may reuse them.
 */
final class IdleThreads {
    /** Leaves room for a head and the marker within the limit of a merge. */
    static final int KEYS_MAX = 9_000;

    private static final int BYTES_MAX = 3 << 20;

    /** Starts with a number, as the adapters with {@link NumberedLogs} require of every key. */
    private static final String MARKER = "0/statehouse-expiry";

    private IdleThreads() {}

    /** Returns the next commit of a thread's expiry, or null if the agent holds no idle thread. */
    static @Nullable Removal plan(IdleState state, Agent agent, int keysMax) {
        Removal removal = new Removal(state);
        removal.requireUnchanged(agent);
        StoredEntry marker = state.view().find(agent.key(MARKER));
        if (marker != null && !marker.isTombstone()) {
            resume(state, agent, marker, keysMax, removal);
            return removal;
        }
        if (!state.isIdle(agent)) {
            return null;
        }
        // The Java adapters can share an agent. Deleting one's keys is a write, so the other's go one idle time later.
        ThreadLayout layout = Arrays.stream(ThreadLayout.values())
                .filter(one -> one.isIn(state, agent))
                .findFirst()
                .orElse(null);
        if (layout == null) {
            return null;
        }
        List<String> ids = ThreadIds.of(agent.id());
        PendingWork pending = layout.pendingWork(state, agent);
        if ((pending != null && !pending.isGivenUp(state, ids)) || !IdleSessions.requireUnused(state, ids, removal)) {
            return null;
        }
        layout.begin(state, agent, removal);
        deletePage(state, agent, layout, keysMax, removal);
        return removal.isEmpty() ? null : removal;
    }

    private static void resume(IdleState state, Agent agent, StoredEntry marker, int keysMax, Removal removal) {
        DocumentBuilder stored = state.object(agent.key(MARKER));
        ThreadLayout layout = ThreadLayout.valueOf(stored.text("layout"));
        if (!stored.text("txn").equals(marker.txnId().value())) {
            // An import or a revert has copied it, so its commit says nothing about the other keys.
            removal.delete(agent.key(MARKER));
        } else if (state.isWrittenAfter(agent, marker.commitTs())) {
            List<Key> stale = layout.listedKeys(state, agent)
                    .filter(key -> marker.commitTs()
                            .isAfter(Objects.requireNonNull(state.view().find(key))
                                    .commitTs()))
                    .limit(keysMax)
                    .toList();
            (stale.isEmpty() ? List.of(agent.key(MARKER)) : fitting(stale, keysMax)).forEach(removal::delete);
        } else {
            deletePage(state, agent, layout, keysMax, removal);
        }
    }

    private static void deletePage(IdleState state, Agent agent, ThreadLayout layout, int keysMax, Removal removal) {
        Key marker = agent.key(MARKER);
        List<Key> keys = layout.keys(state, agent)
                .filter(key -> !key.equals(marker))
                .limit(keysMax + 1L)
                .toList();
        List<Key> page = fitting(keys, keysMax);
        page.forEach(removal::delete);
        if (page.size() < keys.size()) {
            layout.hide(state, agent, removal);
            removal.put(
                    marker,
                    DocumentBuilder.empty()
                            .with("layout", layout.name())
                            .with("txn", removal.id().value())
                            .toNode());
        } else {
            removal.deleteUnchanged(marker);
        }
    }

    /** Returns as many of the first keys as one commit can delete. */
    private static List<Key> fitting(List<Key> keys, int keysMax) {
        int count = 0;
        for (long bytes = 0; count < Math.min(keys.size(), keysMax) && bytes < BYTES_MAX; count++) {
            bytes += Sizes.PART + Sizes.of(keys.get(count));
        }
        return keys.subList(0, count);
    }
}
