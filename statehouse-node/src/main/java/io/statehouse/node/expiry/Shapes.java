package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests stored values for the forms that adapters write. */
final class Shapes {
    /** How many items are examined to recognize a list. */
    static final int SAMPLE = 16;

    private Shapes() {}

    /** Returns a whole number that is not negative, or -1 for any other value. */
    static long count(JsonNode value) {
        return value instanceof JsonNumber number && number.isWhole() ? Long.parseLong(number.text()) : -1;
    }

    static boolean isTrue(IdleState state, Key key) {
        return state.value(key).equals(new JsonBoolean(true));
    }

    /** Returns whether a key holds an object with exactly these members, all of them counts. */
    static boolean hasCounts(IdleState state, Key key, String... members) {
        DocumentBuilder object = state.object(key);
        return state.hasShape(key, members) && Stream.of(members).allMatch(name -> count(object.node(name)) >= 0);
    }

    /** Returns whether a key holds an object with at least these members. A value in parts must begin with one of them. */
    static boolean hasMembers(IdleState state, Key key, String... members) {
        return state.isInParts(key)
                ? Stream.of(members).map(name -> "{\"" + name + "\"").anyMatch(state.opening(key)::startsWith)
                : state.object(key).toNode().members().keySet().containsAll(Set.of(members));
    }

    /** Returns whether a key holds an object with no other members than these. A value in parts must begin with one of them. */
    static boolean hasOnly(IdleState state, Key key, String... members) {
        return state.isInParts(key)
                ? hasMembers(state, key, members)
                : state.value(key) instanceof JsonObject object
                        && Set.of(members).containsAll(object.members().keySet());
    }

    /** Returns whether the list has ever had an item, which tells its key from a counter. */
    static boolean hasHadItem(IdleState state, Key list, long last) {
        return !sample(state, list).isEmpty()
                || (last > 0 && state.wasDeleted(KeyOperation.Append.item(list, last)))
                || state.wasDeleted(KeyOperation.Append.item(list, 1));
    }

    /** Returns whether a key is that of a list that was appended to. */
    static boolean isList(IdleState state, Key list) {
        long last = count(state.value(list));
        return last > 0 && hasHadItem(state, list, last);
    }

    /** Returns the first items of a list. */
    static List<Key> sample(IdleState state, Key list) {
        return state.first(list.agent(), KeyOperation.Append.itemPrefix(list.name()), SAMPLE)
                .filter(item -> list.name().equals(KeyOperation.Append.listOf(item.name())))
                .toList();
    }

    /** Returns whether the first items of a list all pass a test. */
    static boolean allItems(IdleState state, Key list, Predicate<Key> test) {
        return sample(state, list).stream().allMatch(test);
    }

    static boolean isObject(IdleState state, Key key) {
        return state.opening(key).startsWith("{");
    }

    /** Returns whether a key holds a string with the JSON text of an object. */
    static boolean isObjectText(IdleState state, Key key) {
        return state.opening(key).startsWith("\"{\\\"");
    }
}
