package io.statehouse.statemachine.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value as a tree. Numbers keep their original text, and objects keep their member order.
 *
 * <p>{@code equals} compares the representation. {@link #means} compares values, so 1.0 matches 1 and member order is
 * ignored.
 */
public sealed interface JsonNode {

    /** The value {@code null}. */
    record JsonNull() implements JsonNode {}

    /** {@code true} or {@code false}. */
    record JsonBoolean(boolean value) implements JsonNode {}

    /** A number, held as its original RFC 8259 text. */
    record JsonNumber(String text) implements JsonNode {
        /** Any number with this many digits fits a long, and so does the sum of two. */
        private static final int WHOLE_DIGITS_MAX = 18;

        /** Returns whether the text consists only of digits and is short enough to be sure to fit a long. */
        public boolean isWhole() {
            for (int index = 0; index < text.length(); index++) {
                if (text.charAt(index) < '0' || text.charAt(index) > '9') {
                    return false;
                }
            }
            return !text.isEmpty() && text.length() <= WHOLE_DIGITS_MAX;
        }
    }

    /** A string; it may contain lone surrogates. */
    record JsonString(String value) implements JsonNode {}

    /** An array of values. */
    record JsonArray(List<JsonNode> items) implements JsonNode {
        public JsonArray {
            items = List.copyOf(items);
        }

        JsonArray inserting(int index, JsonNode item) {
            var changed = new ArrayList<>(items);
            changed.add(index, item);
            return new JsonArray(changed);
        }

        JsonArray replacing(int index, JsonNode item) {
            var changed = new ArrayList<>(items);
            changed.set(index, item);
            return new JsonArray(changed);
        }

        JsonArray removing(int index) {
            var changed = new ArrayList<>(items);
            changed.remove(index);
            return new JsonArray(changed);
        }
    }

    /** An object whose members have unique names and keep their original order. */
    record JsonObject(Map<String, JsonNode> members) implements JsonNode {
        public static final JsonObject EMPTY = new JsonObject(Map.of());

        public JsonObject {
            members = members instanceof ObjectMembers ? members : new ObjectMembers(members);
        }

        ObjectMembers ordered() {
            return (ObjectMembers) members;
        }

        JsonObject with(String name, JsonNode value) {
            var changed = new ObjectMembers(members);
            changed.set(name, value);
            return new JsonObject(changed);
        }

        JsonObject without(String name) {
            var changed = new LinkedHashMap<>(members);
            changed.remove(name);
            return new JsonObject(changed);
        }
    }

    /** Returns whether both nodes have equal values, as defined by RFC 6902 section 4.6. */
    default boolean means(JsonNode other) {
        return switch (this) {
            case JsonNull ignored -> other instanceof JsonNull;
            case JsonBoolean ours -> other instanceof JsonBoolean theirs && ours.value == theirs.value;
            case JsonNumber ours ->
                other instanceof JsonNumber theirs && Decimal.of(ours.text).equals(Decimal.of(theirs.text));
            case JsonString ours -> other instanceof JsonString theirs && ours.value.equals(theirs.value);
            case JsonArray ours -> other instanceof JsonArray theirs && itemsMean(ours.items, theirs.items);
            case JsonObject ours -> other instanceof JsonObject theirs && membersMean(ours.members, theirs.members);
        };
    }

    /** Compares two numbers by value, or two strings by their UTF-8 bytes. Returns null for any other pair. */
    default @Nullable Integer compare(JsonNode other) {
        if (this instanceof JsonNumber ours && other instanceof JsonNumber theirs) {
            return Decimal.of(ours.text).compareTo(Decimal.of(theirs.text));
        }
        if (this instanceof JsonString ours && other instanceof JsonString theirs) {
            return Arrays.compareUnsigned(
                    ours.value.getBytes(StandardCharsets.UTF_8), theirs.value.getBytes(StandardCharsets.UTF_8));
        }
        return null;
    }

    private static boolean itemsMean(List<JsonNode> ours, List<JsonNode> theirs) {
        if (ours.size() != theirs.size()) {
            return false;
        }
        for (int i = 0; i < ours.size(); i++) {
            if (!ours.get(i).means(theirs.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean membersMean(Map<String, JsonNode> ours, Map<String, JsonNode> theirs) {
        if (!ours.keySet().equals(theirs.keySet())) {
            return false;
        }
        for (var member : ours.entrySet()) {
            JsonNode their = theirs.get(member.getKey());
            if (their == null || !member.getValue().means(their)) {
                return false;
            }
        }
        return true;
    }
}
