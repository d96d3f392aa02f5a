package io.statehouse.node.agent.session;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A bounded LRU cache of the states that reducers have computed, so that the next read continues from there. */
final class StateCache {
    /** Approximate memory overhead of an entry, excluding its text. */
    private static final int ENTRY_BYTES = 512;

    private final long bytesMax;
    private final Map<Key, FoldedState> states = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    StateCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Identifies a state by session and reducer; each reducer version is cached separately. */
    record Key(Agent session, String reducer, String version, CommitTs lastErasure) {
        /** Returns the key for the built-in reducer, which is the only one with an empty name. */
        static Key ofDefault(Agent session) {
            return new Key(session, "", "", CommitTs.ZERO);
        }

        private int length() {
            return session.namespace().length() + session.id().length() + reducer.length() + version.length();
        }
    }

    synchronized @Nullable FoldedState find(Key key) {
        return states.get(key);
    }

    /** Caches a state unless a later one of the session is already cached. */
    synchronized void keep(Key key, FoldedState state) {
        FoldedState before = states.get(key);
        if (before != null && before.sequence() >= state.sequence()) {
            return;
        }
        states.put(key, state);
        bytes += size(key, state) - (before == null ? 0 : size(key, before));
        var oldest = states.entrySet().iterator();
        while (bytes > bytesMax && oldest.hasNext()) {
            var gone = oldest.next();
            bytes -= size(gone.getKey(), gone.getValue());
            oldest.remove();
        }
    }

    private static long size(Key key, FoldedState state) {
        return ENTRY_BYTES + 2L * key.length() + state.text().length();
    }
}
