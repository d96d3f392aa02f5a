package io.statehouse.statemachine.view;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of recently edited values, so that repeated edits of a key, such as increments, need no table read.
 *
 * <p>Confined to the apply thread. It affects only performance, never results.
 */
final class EditedValues {
    /** Limits the cache to about 20 MiB with the longest names and values. */
    private static final int KEYS_MAX = 1 << 12;

    /** Editing a larger value costs much more than reading it. */
    private static final int VALUE_BYTES_MAX = 2 << 10;

    private static final int INITIAL_CAPACITY = 16;
    private static final float LOAD_FACTOR = 0.75f;

    private final Map<Key, JsonBytes> values = new LinkedHashMap<>(INITIAL_CAPACITY, LOAD_FACTOR, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, JsonBytes> eldest) {
            return size() > KEYS_MAX;
        }
    };

    /** Returns the key's value; null on a cache miss. */
    @Nullable
    JsonBytes get(Key key) {
        return values.get(key);
    }

    void keep(Key key, JsonBytes value) {
        if (value.length() <= VALUE_BYTES_MAX) {
            values.put(key, value);
        } else {
            values.remove(key);
        }
    }

    /** Updates the cached value after any write to its key. */
    void follow(KeyEvent event) {
        if (!values.containsKey(event.key())) {
            return;
        }
        if (event instanceof KeyEvent.EntryPut put) {
            keep(put.key(), put.value());
        } else {
            values.remove(event.key());
        }
    }

    void clear() {
        values.clear();
    }
}
