package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the idle threads that adapters store in agents of their own.
 *
 * <p>A thread that exceeds one commit is hidden by the first, which records its progress for the next. If the user returns in between,
 * the keys that no read can reach stay until the new conversation expires, since an adapter may reuse them.
 */
final class IdleThreads {
    /** Leaves room for a head, the markers and the progress within the limit of a merge. */
    static final int KEYS_MAX = 9_000;

    private static final int BYTES_MAX = 3 << 20;

    /** Starts with a number, as the adapters with {@link NumberedLogs} require of every key. */
    private static final String PROGRESS = "0/statehouse-expiry";

    private IdleThreads() {}

    /** Returns the next commit of a thread's expiry, or null if the agent holds no idle thread. */
    static @Nullable Removal plan(IdleState state, Agent agent, int keysMax) {
        Removal removal = new Removal(state);
        removal.requireUnchanged(agent);
        StoredEntry progress = state.view().find(agent.key(PROGRESS));
        if (progress != null && !progress.isTombstone()) {
            resume(state, agent, progress, keysMax, removal);
            return removal;
        }
        if (!state.isIdle(agent)) {
            return null;
        }
        Markers markers = Markers.of(state, agent);
        if (markers.isExempt()) {
            return null;
        }
        List<StoredThread> threads = StoredThread.allIn(state, agent, markers);
        if (threads.isEmpty()) {
            // A released adapter deletes a thread without its marker.
            markers.all().stream().filter(marker -> !state.has(marker.head())).forEach(marker -> {
                removal.requireUnchanged(marker.head());
                removal.delete(marker.key());
            });
        } else if (mayExpire(state, threads, markers, removal)) {
            // Deleting one thread's keys is a write, so another in the same agent goes one idle time later.
            threads.getFirst().begin(state, removal);
            deletePage(state, threads.getFirst(), keysMax, removal);
        }
        return removal.isEmpty() ? null : removal;
    }

    private static boolean mayExpire(IdleState state, List<StoredThread> threads, Markers markers, Removal removal) {
        List<String> ids = ThreadIds.of(threads.getFirst().agent().id());
        return !threads.getFirst().awaitsItsHead(state)
                && StoredThread.pendingWork(state, threads, markers).allMatch(work -> work.isGivenUp(state, ids))
                && IdleSessions.requireUnused(state, ids, removal);
    }

    private static void resume(IdleState state, Agent agent, StoredEntry progress, int keysMax, Removal removal) {
        DocumentBuilder stored = state.object(agent.key(PROGRESS));
        ThreadLayout layout = stored.has("layout") ? ThreadLayout.valueOf(stored.text("layout")) : null;
        if (!stored.text("txn").equals(progress.txnId().value())) {
            // An import or a revert has copied it, so its commit says nothing about the other keys.
            removal.delete(agent.key(PROGRESS));
        } else if (state.isWrittenAfter(agent, progress.commitTs())) {
            List<Key> stale = (layout == null ? Stream.<Key>empty() : layout.listedKeys(state, agent))
                    .filter(key -> progress.commitTs().isAfter(state.writtenAt(key)))
                    .limit(keysMax)
                    .toList();
            (stale.isEmpty() ? List.of(agent.key(PROGRESS)) : fitting(stale, keysMax)).forEach(removal::delete);
        } else {
            ThreadMarker marker =
                    stored.has("marker") ? ThreadMarker.read(state, agent.key(stored.text("marker"))) : null;
            deletePage(state, new StoredThread(agent, layout, marker), keysMax, removal);
        }
    }

    private static void deletePage(IdleState state, StoredThread thread, int keysMax, Removal removal) {
        Key progress = thread.agent().key(PROGRESS);
        List<Key> keys = thread.keys(state)
                .filter(key -> !key.equals(progress))
                .limit(keysMax + 1L)
                .toList();
        List<Key> page = fitting(keys, keysMax);
        page.forEach(removal::delete);
        if (page.size() == keys.size()) {
            thread.finish(state, removal);
            removal.deleteUnchanged(progress);
            return;
        }
        DocumentBuilder stored =
                DocumentBuilder.empty().with("txn", removal.id().value());
        if (thread.layout() != null) {
            thread.layout().hide(state, thread.agent(), removal);
            stored = stored.with("layout", thread.layout().name());
        }
        if (thread.marker() != null) {
            stored = stored.with("marker", thread.marker().key().name());
        }
        removal.put(progress, stored.toNode());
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
