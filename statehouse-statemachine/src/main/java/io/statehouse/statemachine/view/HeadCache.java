package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.state.KeyHead;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the heads of recently written keys, so that writing them again needs no table read.
 *
 * <p>Confined to the apply thread. It affects only performance, never results.
 */
public final class HeadCache {
    private static final int KEYS_MAX = 1 << 16;

    /** Names may be long, so the number of keys alone does not bound memory. */
    private static final long BYTES_MAX = 32L << 20;

    /** The approximate overhead of a key, its head and their map entry, excluding the names. */
    private static final int BYTES_PER_KEY = 200;

    private static final int INITIAL_CAPACITY = 1 << 10;
    private static final float LOAD_FACTOR = 0.75f;

    private final Map<Key, KeyHead> heads = new LinkedHashMap<>(INITIAL_CAPACITY, LOAD_FACTOR, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, KeyHead> eldest) {
            return size() > KEYS_MAX && forget(eldest.getKey());
        }
    };

    private final EditedValues edited = new EditedValues();

    private long bytes;

    /** Returns the cache of recently edited values. */
    EditedValues edited() {
        return edited;
    }

    @Nullable
    KeyHead get(Key key) {
        return heads.get(key);
    }

    void put(Key key, KeyHead head) {
        if (heads.put(key, head) == null) {
            bytes += bytes(key);
        }
        Iterator<Key> eldest = heads.keySet().iterator();
        while (bytes > BYTES_MAX) {
            forget(eldest.next());
            eldest.remove();
        }
    }

    void clear() {
        heads.clear();
        edited.clear();
        bytes = 0;
    }

    private boolean forget(Key key) {
        bytes -= bytes(key);
        return true;
    }

    private static long bytes(Key key) {
        return BYTES_PER_KEY
                + Character.BYTES
                        * (long) (key.name().length()
                                + key.agent().id().length()
                                + key.agent().namespace().length());
    }

    /** Returns the approximate memory used by the heads. */
    long bytes() {
        return bytes;
    }
}
