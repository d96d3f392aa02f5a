package io.statehouse.statemachine.view;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values of the keys that were edited last, so that the next edit of one asks no table: sums are added to again and again.
 *
 * <p>Belongs to the executing thread. Only saves time: an answer is the same with it and without it.
 */
final class EditedValues {
    /** With the longest names and values they take about 20 MiB. */
    private static final int KEYS_MAX = 1 << 12;

    /** To edit a larger one costs much more than to find it. */
    private static final int VALUE_BYTES_MAX = 2 << 10;

    private static final int INITIAL_CAPACITY = 16;
    private static final float LOAD_FACTOR = 0.75f;

    private final Map<Key, JsonBytes> values = new LinkedHashMap<>(INITIAL_CAPACITY, LOAD_FACTOR, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, JsonBytes> eldest) {
            return size() > KEYS_MAX;
        }
    };

    /** What a key holds; null = it is not known here. */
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

    /** A key was written, by an edit or otherwise. */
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
