package io.statehouse.node.timeline;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A key name parsed as an item of a list. An ordinary key can have such a name, too. */
record ListItem(Key list, long number) {
    /** No list is long enough to need the first of the 19 digits. */
    private static final Pattern NAME = Pattern.compile("(.+)/(0\\d{18})", Pattern.DOTALL);

    /** Returns null if the name does not have the form of an item. */
    static @Nullable ListItem parse(Key key) {
        Matcher name = NAME.matcher(key.name());
        return name.matches() ? new ListItem(key.agent().key(name.group(1)), Long.parseLong(name.group(2))) : null;
    }

    /** Returns whether an event is the first half of an append: a put of the list's key followed by its new item. */
    static boolean isAppend(List<KeyEvent> events, int index) {
        KeyEvent event = events.get(index);
        return !(event instanceof KeyEvent.EntryDeleted)
                && index + 1 < events.size()
                && events.get(index + 1).key().equals(KeyOperation.Append.item(event.key(), event.version()));
    }

    /** Returns whether an entry holds its own version number, as a list's key does after an append. */
    static boolean isCounter(@Nullable StoredEntry entry) {
        return entry != null
                && entry.value() != null
                && !entry.value().isInParts()
                && entry.value().length() < KeyOperation.Append.ITEM_NAME_BYTES
                && Long.toString(entry.version()).equals(entry.value().toString());
    }

    Key key() {
        return KeyOperation.Append.item(list, number);
    }
}
