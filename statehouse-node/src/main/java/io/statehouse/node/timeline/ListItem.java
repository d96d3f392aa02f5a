package io.statehouse.node.timeline;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A key name parsed as an item of a list. An ordinary key can have such a name, too. */
public record ListItem(Key list, long number) {
    /** Returns null if the name does not have the form of an item. */
    public static @Nullable ListItem parse(Key key) {
        String list = KeyOperation.Append.listOf(key.name());
        return list == null
                ? null
                : new ListItem(key.agent().key(list), Long.parseLong(key.name().substring(list.length() + 1)));
    }

    /** Returns whether an event is the first half of an append: a put of the list's key followed by its new item. */
    static boolean isAppend(List<KeyEvent> events, int index) {
        KeyEvent event = events.get(index);
        return !(event instanceof KeyEvent.EntryDeleted deleted && !deleted.isErasedPut())
                && index + 1 < events.size()
                && events.get(index + 1).key().equals(KeyOperation.Append.item(event.key(), event.version()));
    }

    /** Returns whether an event is all that is left of an append, because the item was erased with its name. */
    static boolean isAppendOfErasedItem(KeyEvent event, CommitTs at, StateView present) {
        LongPredicate exists = number -> present.find(new ListItem(event.key(), number).key()) != null;
        return event instanceof KeyEvent.EntryPut put
                && holds(put.value(), put.version())
                && present.lastErasure().isAfter(at)
                && !exists.test(put.version())
                && (exists.test(put.version() - 1) || exists.test(put.version() + 1));
    }

    /** Returns whether an entry holds its own version number, as a list's key does after an append. */
    public static boolean isCounter(@Nullable StoredEntry entry) {
        return entry != null && entry.value() != null && holds(entry.value(), entry.version());
    }

    private static boolean holds(JsonBytes value, long number) {
        return !value.isInParts()
                && value.length() < KeyOperation.Append.ITEM_NAME_BYTES
                && Long.toString(number).equals(value.toString());
    }

    public Key key() {
        return KeyOperation.Append.item(list, number);
    }
}
