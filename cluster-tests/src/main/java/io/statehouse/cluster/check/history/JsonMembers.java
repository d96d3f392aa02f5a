package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Provides access to the members of a JSON object by name. */
public final class JsonMembers {
    private static final int DEPTH_MAX = 32;

    private final Map<String, JsonNode> members;

    private JsonMembers(Map<String, JsonNode> members) {
        this.members = members;
    }

    /** Parses a JSON object, such as the parameters of a call. */
    public static JsonMembers parse(JsonBytes json) {
        return read(node(json));
    }

    /** Parses a response, or returns null if it is not an object. */
    public static @Nullable JsonMembers parseObject(JsonBytes json) {
        return node(json) instanceof JsonObject object ? new JsonMembers(object.members()) : null;
    }

    private static JsonNode node(JsonBytes json) {
        try {
            return JsonParser.parse(json.utf8(), DEPTH_MAX);
        } catch (JsonSyntaxException e) {
            throw new HistoryFormatException("no JSON: " + json, e);
        }
    }

    public static JsonMembers read(JsonNode node) {
        if (node instanceof JsonObject object) {
            return new JsonMembers(object.members());
        }
        throw new HistoryFormatException("not an object: " + node);
    }

    public boolean has(String name) {
        return members.containsKey(name);
    }

    public JsonNode node(String name) {
        JsonNode node = members.get(name);
        if (node == null) {
            throw new HistoryFormatException("member " + name + " is missing");
        }
        return node;
    }

    public JsonMembers object(String name) {
        return read(node(name));
    }

    public String text(String name) {
        return textOf(node(name));
    }

    public long number(String name) {
        return numberOf(node(name));
    }

    /** Returns a numeric member, or the default if it is absent. */
    public long numberOr(String name, long other) {
        return members.get(name) instanceof JsonNumber number ? numberOf(number) : other;
    }

    public boolean flag(String name) {
        return node(name) instanceof JsonNode.JsonBoolean flag && flag.value();
    }

    public <T> List<T> list(String name, Function<JsonNode, T> decode) {
        return listOf(node(name), decode);
    }

    static <T> List<T> listOf(JsonNode node, Function<JsonNode, T> decode) {
        if (!(node instanceof JsonArray array)) {
            throw new HistoryFormatException("not an array: " + node);
        }
        List<T> items = new ArrayList<>(array.items().size());
        for (JsonNode item : array.items()) {
            items.add(decode.apply(item));
        }
        return items;
    }

    static long numberOf(JsonNode node) {
        if (node instanceof JsonNumber number) {
            try {
                return Long.parseLong(number.text());
            } catch (NumberFormatException e) {
                throw new HistoryFormatException("not a whole number: " + number.text(), e);
            }
        }
        throw new HistoryFormatException("not a number: " + node);
    }

    static String textOf(JsonNode node) {
        if (node instanceof JsonString string) {
            return string.value();
        }
        throw new HistoryFormatException("not a string: " + node);
    }
}
