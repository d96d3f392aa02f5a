package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.KeyHeads;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns the operations of a transaction whose conditions hold into events. Each sees the effects of earlier ones. */
final class EventBuilder {
    private static final long NO_VERSION = 0;

    private final Edits edits;
    private final CommitPoint point;
    private final KeyHeads heads;
    private final List<KeyEvent> events = new ArrayList<>();
    private final Map<Key, KeyEvent> touched = new HashMap<>();
    private final PrefixDeletes deletes;

    EventBuilder(Limits limits, Edits edits, CommitPoint point, KeyHeads heads) {
        this.deletes = new PrefixDeletes(limits, edits);
        this.edits = edits;
        this.point = point;
        this.heads = heads;
    }

    Decision accept(List<KeyOperation> operations) {
        List<Long> versions = new ArrayList<>(operations.size());
        for (int index = 0; index < operations.size(); index++) {
            try {
                versions.add(apply(operations.get(index)));
            } catch (Edits.TooLargeException e) {
                return Decision.refused(e.reply());
            } catch (JsonPatchException e) {
                return Decision.refused(
                        new Reply.NotApplicable(operations.get(index).key(), index, String.valueOf(e.getMessage())));
            }
        }
        return new Decision(
                events, new Reply.Committed(point.commitTs(), point.wallMillis(), versions, deletes.deleted(), false));
    }

    /** Applies an operation and returns the version that it created for its key; 0 = none. */
    private long apply(KeyOperation operation) throws JsonPatchException, Edits.TooLargeException {
        Key key = operation.key();
        long version = versionOf(key) + 1;
        switch (operation) {
            case KeyOperation.Put put -> make(put(key, version, put.value(), put.lifetime()));
            case KeyOperation.Delete delete -> make(new KeyEvent.EntryDeleted(key, version));
            case KeyOperation.PutIfAbsent put -> {
                if (holds(key)) {
                    return NO_VERSION;
                }
                make(put(key, version, put.value(), put.lifetime()));
            }
            case KeyOperation.Touch touch -> {
                JsonBytes value = holding(key).value;
                if (value == null) {
                    return NO_VERSION;
                }
                // A touch is only a few bytes in the log, but it writes the whole value to the journal again.
                edits.charge(value.length());
                make(put(key, version, value, touch.lifetime()));
            }
            case KeyOperation.DeletePrefix all -> {
                delete(all);
                return NO_VERSION;
            }
            case KeyOperation.Append append -> {
                make(new KeyEvent.EntryPut(key, version, number(version)));
                Key item = KeyOperation.Append.item(key, version);
                make(put(item, versionOf(item) + 1, append.value(), append.lifetime()));
            }
            case KeyOperation.Edit edit -> {
                Holding now = holding(key);
                make(new KeyEvent.EntryPut(key, version, edits.apply(edit, now.value), now.expiresMillis));
            }
        }
        return version;
    }

    private void delete(KeyOperation.DeletePrefix all) throws Edits.TooLargeException {
        for (Key key : deletes.keys(all, heads, events)) {
            if (holds(key)) {
                long version = versionOf(key) + 1;
                make(new KeyEvent.EntryDeleted(key, version));
                deletes.add(new Reply.DeletedKey(key, version));
            }
        }
    }

    private boolean holds(Key key) {
        KeyEvent made = touched.get(key);
        return made == null ? heads.headOf(key).hasValue(point.wallMillis()) : made instanceof KeyEvent.EntryPut;
    }

    private void make(KeyEvent event) {
        events.add(event);
        touched.put(event.key(), event);
    }

    private long versionOf(Key key) {
        KeyEvent made = touched.get(key);
        return made == null ? heads.headOf(key).version() : made.version();
    }

    /** The value and deadline of a key before the next operation. */
    private record Holding(@Nullable JsonBytes value, long expiresMillis) {
        static final Holding NOTHING = new Holding(null, 0);
    }

    private Holding holding(Key key) {
        KeyEvent made = touched.get(key);
        if (made != null) {
            return made instanceof KeyEvent.EntryPut put
                    ? new Holding(put.value(), put.expiresMillis())
                    : Holding.NOTHING;
        }
        KeyHead head = heads.headOf(key);
        return head.hasValue(point.wallMillis())
                ? new Holding(heads.valueOf(key), head.expiresMillis())
                : Holding.NOTHING;
    }

    private KeyEvent put(Key key, long version, JsonBytes value, Lifetime lifetime) throws Edits.TooLargeException {
        if (value.isInParts()) {
            edits.charge(value.weight());
        }
        long now = point.wallMillis();
        return switch (lifetime) {
            case Lifetime.Unbounded unbounded -> new KeyEvent.EntryPut(key, version, value);
            case Lifetime.Lasting lasting -> new KeyEvent.EntryPut(key, version, value, now + lasting.millis());
            case Lifetime.Until until ->
                until.wallMillis() > now
                        ? new KeyEvent.EntryPut(key, version, value, until.wallMillis())
                        : new KeyEvent.EntryDeleted(key, version);
        };
    }

    private static JsonBytes number(long number) {
        return JsonBytes.ofTrusted(Long.toString(number).getBytes(StandardCharsets.US_ASCII));
    }
}
