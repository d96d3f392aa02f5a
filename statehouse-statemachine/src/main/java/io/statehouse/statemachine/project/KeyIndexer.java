package io.statehouse.statemachine.project;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the rows of the key index in step with the heads; see {@link KeyIndexCodec}. */
public final class KeyIndexer {
    private KeyIndexer() {}

    /** Updates the index for a commit whose rows are not in the unit yet. Overwriting a value writes nothing. */
    public static void follow(CommittedTransaction commit, KeyHeads heads, DeferredDeletions later, WriteUnit unit) {
        for (KeyEvent event : lastOfEachKey(commit.events())) {
            KeyHead before = ownHead(event.key(), heads, unit);
            KeyHead after = KeyHead.of(event, commit.commitTs());
            if (before.hasValue() && (after.hasValue() || later.defer(event.key(), heads.featureLevel()))) {
                continue;
            }
            byte[] key = KeyCodec.ofKey(event.key());
            CommitTs first = commit.commitTs();
            if (before.version() > 0 && !before.hasValue() && unit.get(Table.HEADS, key) == null) {
                // The horizon dropped the name. The projector lists a key only at version 1.
                Projector.projectNewKey(event.key(), key, first, unit);
            } else if (!before.equals(KeyHead.NEVER)) {
                first = firstCommit(key, unit);
                delete(KeyIndexCodec.rowsOf(key, first, before), unit);
            }
            put(KeyIndexCodec.rowsOf(key, first, after), unit);
        }
    }

    /** Writes the index rows for the key's current head. */
    public static void add(byte[] key, WriteUnit unit) {
        put(rowsOf(key, unit.get(Table.HEADS, key), unit), unit);
    }

    /** Deletes the index rows for the key's current head. Call it before changing that head other than by a commit. */
    public static void remove(byte[] key, WriteUnit unit) {
        delete(rowsOf(key, unit.get(Table.HEADS, key), unit), unit);
    }

    /**
     * Returns the rows that a key must have.
     *
     * @param head its row of {@link Table#HEADS}; null = none
     */
    public static List<Row> rowsOf(byte[] key, byte @Nullable [] head, Rows rows) {
        return head == null ? List.of() : KeyIndexCodec.rowsOf(key, firstCommit(key, rows), HeadCodec.decode(head));
    }

    private static Iterable<KeyEvent> lastOfEachKey(List<KeyEvent> events) {
        if (events.size() < 2) {
            return events;
        }
        Map<Key, KeyEvent> last = new LinkedHashMap<>();
        events.forEach(event -> last.put(event.key(), event));
        return last.values();
    }

    /** A timeline indexes only the keys that were written on it, so an inherited head does not count. */
    private static KeyHead ownHead(Key key, KeyHeads heads, Rows rows) {
        if (key.agent().timeline().equals(TimelineId.MAIN)) {
            return heads.headOf(key);
        }
        byte[] own = rows.get(Table.HEADS, KeyCodec.ofKey(key));
        return own == null ? KeyHead.NEVER : HeadCodec.decode(own);
    }

    private static CommitTs firstCommit(byte[] key, Rows rows) {
        byte[] since = rows.get(Table.KEYS, key);
        if (since == null) {
            throw new StoreFailedException(
                    "a key has a head row but is missing from table keys; this replica must stop");
        }
        return new CommitTs(KeyCodec.number(since));
    }

    private static void put(List<Row> rows, WriteUnit unit) {
        rows.forEach(row -> unit.put(Table.META, row.key(), row.value()));
    }

    private static void delete(List<Row> rows, WriteUnit unit) {
        rows.forEach(row -> unit.delete(Table.META, row.key()));
    }
}
