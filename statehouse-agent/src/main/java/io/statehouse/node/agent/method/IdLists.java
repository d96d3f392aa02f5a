package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists of ids in commit order. Each id is a separate item, which is read lazily. */
public final class IdLists {
    /** Maximum items that one call reads. */
    public static final int ITEMS_READ_MAX = 10_000;

    private IdLists() {}

    public static KeyOperation append(Key list, String id) {
        return new KeyOperation.Append(list, JsonWriter.write(DocumentBuilder.string(id)));
    }

    /** Returns up to {@link #ITEMS_READ_MAX} ids, newest first. */
    public static Stream<String> newestFirst(StateView view, Key list) {
        long newest = Keys.version(view, list);
        return ids(
                view,
                list,
                LongStream.range(0, Math.min(newest, ITEMS_READ_MAX)).map(passed -> newest - passed));
    }

    /** Returns all ids, oldest first. A list that is too long is an error, because a truncated result would look complete. */
    public static Stream<String> oldestFirst(StateView view, Key list) {
        long newest = Keys.version(view, list);
        if (newest > ITEMS_READ_MAX) {
            throw Refusals.limitExceeded("itemsReadMax", ITEMS_READ_MAX, newest);
        }
        return ids(view, list, LongStream.rangeClosed(1, newest));
    }

    /** Returns the ids at these positions, which count from 1. */
    public static Stream<String> ids(StateView view, Key list, LongStream numbers) {
        return numbers.mapToObj(number -> id(view, list, number)).filter(Objects::nonNull);
    }

    private static @Nullable String id(StateView view, Key list, long number) {
        StoredEntry item = view.find(KeyOperation.Append.item(list, number));
        return item != null && item.value() != null && DocumentBuilder.node(item.value()) instanceof JsonString id
                ? id.value()
                : null;
    }
}
