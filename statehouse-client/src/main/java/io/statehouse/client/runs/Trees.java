package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.statehouse.client.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds and reads mutable JSON trees, the form in which this package handles events. */
final class Trees {
    private static final int BYTES_PER_VALUE = 64;

    private Trees() {}

    /** Converts a tree, or anything that {@link Json#of} accepts. */
    static JsonElement of(@Nullable Object value) {
        if (value instanceof JsonElement tree) {
            return tree;
        }
        if (value instanceof String text) {
            return new JsonPrimitive(text);
        }
        if (value instanceof Iterable<?> elements) {
            var array = new JsonArray();
            elements.forEach(element -> array.add(of(element)));
            return array;
        }
        return JsonParser.parseString(Json.of(value).text());
    }

    static Json json(JsonElement tree) {
        return Json.parse(tree.toString());
    }

    /** Returns an object of alternating names and values. */
    static JsonObject object(@Nullable Object... namesAndValues) {
        return with(new JsonObject(), namesAndValues);
    }

    /** Adds alternating names and values to an object, and returns it. */
    static JsonObject with(JsonObject object, @Nullable Object... namesAndValues) {
        for (int index = 0; index < namesAndValues.length; index += 2) {
            object.add(String.valueOf(namesAndValues[index]), of(namesAndValues[index + 1]));
        }
        return object;
    }

    /** Adds the members of {@code more} to an object, and returns it. */
    static JsonObject merge(JsonObject object, JsonObject more) {
        more.asMap().forEach(object::add);
        return object;
    }

    /** Returns whether a member is present and not null. */
    static boolean has(JsonObject object, String name) {
        return object.has(name) && !object.get(name).isJsonNull();
    }

    /** Returns a string member, or an empty string if it is absent or null. */
    static String text(JsonObject object, String name) {
        return has(object, name) ? object.get(name).getAsString() : "";
    }

    static @Nullable String textOrNull(JsonObject object, String name) {
        return has(object, name) ? object.get(name).getAsString() : null;
    }

    /** Returns an integer member, or 0 if it is absent or null. */
    static long number(JsonObject object, String name) {
        return has(object, name) ? object.get(name).getAsLong() : 0;
    }

    static boolean isTrue(JsonObject object, String name) {
        return has(object, name) && object.get(name).getAsBoolean();
    }

    /** Returns the strings of an array member, or none if it is absent. */
    static List<String> texts(JsonObject object, String name) {
        return has(object, name)
                ? object.getAsJsonArray(name).asList().stream()
                        .map(JsonElement::getAsString)
                        .toList()
                : List.of();
    }

    static boolean isText(JsonElement tree) {
        return tree instanceof JsonPrimitive value && value.isString();
    }

    static int depth(JsonElement tree) {
        if (tree instanceof JsonObject object) {
            return 1
                    + object.asMap().values().stream()
                            .mapToInt(Trees::depth)
                            .max()
                            .orElse(0);
        }
        return tree instanceof JsonArray array
                ? 1 + array.asList().stream().mapToInt(Trees::depth).max().orElse(0)
                : 0;
    }

    /** Returns the approximate bytes that a tree takes in memory. */
    static long size(JsonElement tree) {
        long size = BYTES_PER_VALUE;
        if (tree instanceof JsonObject object) {
            for (Map.Entry<String, JsonElement> member : object.entrySet()) {
                size += BYTES_PER_VALUE + member.getKey().length() + size(member.getValue());
            }
        } else if (tree instanceof JsonArray array) {
            size += array.asList().stream().mapToLong(Trees::size).sum();
        } else if (tree instanceof JsonPrimitive value && value.isString()) {
            size += value.getAsString().length();
        }
        return size;
    }

    /** Returns the objects of an array member, or none if it is absent. */
    static List<JsonObject> objects(JsonObject object, String name) {
        return has(object, name)
                ? object.getAsJsonArray(name).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList()
                : List.of();
    }
}
