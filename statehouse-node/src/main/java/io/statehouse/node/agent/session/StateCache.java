package io.statehouse.node.agent.session;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A bounded LRU cache of the states that reducers have computed, so that the next read continues from there. */
final class StateCache {
    /** About what an entry takes beside its text. */
    private static final int ENTRY_BYTES = 512;

    private final long bytesMax;
    private final Map<Key, FoldedState> states = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    StateCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Of which session and by which reducer; another version is another reducer. */
    record Key(Agent session, String reducer, String version, CommitTs lastErasure) {
        /** By the usual reducer. No other is without a name. */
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

    /** Keeps a state unless a later one of the session is there already. */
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
