package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.json.LoneSurrogates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts a value between the published {@link Struct} representation and the stored JSON text.
 *
 * <p>A Struct round-trips exactly. Converting text to a Struct has double precision, and a number out of range becomes
 * the largest finite double, because published clients cannot read infinity. Members are written sorted by name, so a
 * Struct always produces the same text regardless of its map order on the wire.
 */
public record StructJson(int depthMax) {
    /** The Struct field that wraps a value that is not an object. */
    static final String WRAPPER = "value";

    /** Integers up to this magnitude are exact in a double and are written without a fraction. */
    private static final double WHOLE_MAX = 1L << 53;

    public JsonBytes toJson(Struct struct) {
        return JsonWriter.write(object(struct, 1));
    }

    private JsonNode object(Struct struct, int depth) {
        requireDepth(depth);
        Map<String, JsonNode> members = new LinkedHashMap<>();
        new TreeMap<>(struct.getFieldsMap()).forEach((name, value) -> members.put(name, node(value, depth)));
        return new JsonNode.JsonObject(members);
    }

    private JsonNode array(ListValue list, int depth) {
        requireDepth(depth);
        List<JsonNode> items = new ArrayList<>(list.getValuesCount());
        list.getValuesList().forEach(value -> items.add(node(value, depth)));
        return new JsonNode.JsonArray(items);
    }

    private JsonNode node(Value value, int depth) {
        return switch (value.getKindCase()) {
            case NULL_VALUE -> new JsonNode.JsonNull();
            case BOOL_VALUE -> new JsonNode.JsonBoolean(value.getBoolValue());
            case NUMBER_VALUE -> new JsonNode.JsonNumber(number(value.getNumberValue()));
            case STRING_VALUE -> new JsonNode.JsonString(value.getStringValue());
            case STRUCT_VALUE -> object(value.getStructValue(), depth + 1);
            case LIST_VALUE -> array(value.getListValue(), depth + 1);
            case KIND_NOT_SET -> throw Refusals.invalid(WRAPPER, "a google.protobuf.Value without a kind");
        };
    }

    private static String number(double number) {
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            throw Refusals.invalid(WRAPPER, "a number that is not finite");
        }
        boolean isNegativeZero = number == 0 && 1 / number < 0;
        boolean isWhole = number == Math.rint(number) && Math.abs(number) <= WHOLE_MAX;
        return isWhole && !isNegativeZero ? Long.toString((long) number) : Double.toString(number);
    }

    private void requireDepth(int depth) {
        if (depth > depthMax) {
            throw Refusals.limitExceeded("jsonDepthMax", depthMax, depth);
        }
    }

    public static Struct toStruct(JsonBytes json) {
        return struct(members(json));
    }

    /** Returns the message nesting depth of a value's Struct, including the Struct itself. */
    static int messagesDeep(JsonBytes json) {
        return messagesDeep(members(json));
    }

    private static int messagesDeep(JsonNode node) {
        int deepest = 0;
        return switch (node) {
            case JsonNode.JsonObject object -> {
                for (JsonNode member : object.members().values()) {
                    // Add 2 for the map entry and the Value.
                    deepest = Math.max(deepest, 2 + messagesDeep(member));
                }
                yield deepest + 1;
            }
            case JsonNode.JsonArray array -> {
                for (JsonNode item : array.items()) {
                    deepest = Math.max(deepest, 1 + messagesDeep(item));
                }
                yield deepest + 1;
            }
            case JsonNode.JsonNull ignored -> 0;
            case JsonNode.JsonBoolean ignored -> 0;
            case JsonNode.JsonNumber ignored -> 0;
            case JsonNode.JsonString ignored -> 0;
        };
    }

    private static JsonNode.JsonObject members(JsonBytes json) {
        JsonNode node;
        try {
            // The value was validated when it was written, so no depth limit applies when it is read.
            node = JsonParser.parse(json.utf8(), Integer.MAX_VALUE);
        } catch (JsonSyntaxException e) {
            throw new IllegalStateException("a stored value is not JSON", e);
        }
        return node instanceof JsonNode.JsonObject object ? object : new JsonNode.JsonObject(Map.of(WRAPPER, node));
    }

    private static Struct struct(JsonNode.JsonObject object) {
        Struct.Builder struct = Struct.newBuilder();
        object.members().forEach((name, member) -> struct.putFields(LoneSurrogates.replaced(name), value(member)));
        return struct.build();
    }

    private static Value value(JsonNode node) {
        Value.Builder value = Value.newBuilder();
        return switch (node) {
            case JsonNode.JsonNull ignored ->
                value.setNullValue(NullValue.NULL_VALUE).build();
            case JsonNode.JsonBoolean bool -> value.setBoolValue(bool.value()).build();
            case JsonNode.JsonNumber number ->
                value.setNumberValue(finite(number.text())).build();
            case JsonNode.JsonString string ->
                value.setStringValue(LoneSurrogates.replaced(string.value())).build();
            case JsonNode.JsonArray array -> value.setListValue(list(array)).build();
            case JsonNode.JsonObject object ->
                value.setStructValue(struct(object)).build();
        };
    }

    private static ListValue list(JsonNode.JsonArray array) {
        ListValue.Builder list = ListValue.newBuilder();
        array.items().forEach(item -> list.addValues(value(item)));
        return list.build();
    }

    private static double finite(String text) {
        double number = Double.parseDouble(text);
        return Double.isInfinite(number) ? Math.copySign(Double.MAX_VALUE, number) : number;
    }
}
