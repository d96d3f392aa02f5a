package io.statehouse.statemachine.json;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/** Writes a tree as compact JSON: members in their order, numbers as they came, only what must be escaped escaped. */
public final class JsonWriter {
    private static final int USUAL_CHARS = 256;

    /** A thread keeps its buffer for the next value unless it has grown beyond this. */
    private static final int KEPT_CHARS_MAX = 4 << 10;

    private static final ThreadLocal<StringBuilder> BUFFER =
            ThreadLocal.withInitial(() -> new StringBuilder(USUAL_CHARS));

    private JsonWriter() {}

    public static JsonBytes write(JsonNode node) {
        return JsonBytes.ofTrusted(text(node).getBytes(StandardCharsets.UTF_8));
    }

    /** The compact text. */
    public static String text(JsonNode node) {
        return text(node, false);
    }

    /** The same with the members of each object in the order of their names. */
    public static String sortedText(JsonNode node) {
        return text(node, true);
    }

    private static String text(JsonNode node, boolean isSorted) {
        StringBuilder out = BUFFER.get();
        try {
            append(out, node, isSorted);
            return out.toString();
        } finally {
            out.setLength(0);
            if (out.capacity() > KEPT_CHARS_MAX) {
                BUFFER.remove();
            }
        }
    }

    private static void append(StringBuilder out, JsonNode node, boolean isSorted) {
        switch (node) {
            case JsonNull ignored -> out.append("null");
            case JsonBoolean bool -> out.append(bool.value());
            case JsonNumber number -> out.append(number.text());
            case JsonString string -> appendString(out, string.value());
            case JsonArray array -> appendItems(out, array.items(), isSorted);
            case JsonObject object ->
                appendMembers(
                        out,
                        isSorted ? new ObjectMembers(new TreeMap<>(object.members())) : object.ordered(),
                        isSorted);
        }
    }

    private static void appendItems(StringBuilder out, List<JsonNode> items, boolean isSorted) {
        out.append('[');
        for (int i = 0; i < items.size(); i++) {
            append(out.append(i == 0 ? "" : ","), items.get(i), isSorted);
        }
        out.append(']');
    }

    private static void appendMembers(StringBuilder out, ObjectMembers members, boolean isSorted) {
        out.append('{');
        for (int i = 0; i < members.size(); i++) {
            appendString(out.append(i == 0 ? "" : ","), members.name(i));
            append(out.append(':'), members.value(i), isSorted);
        }
        out.append('}');
    }

    private static void appendString(StringBuilder out, String value) {
        out.append('"');
        int written = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                appendEscaped(out.append(value, written, i), c);
                written = i + 1;
            }
        }
        // A whole string is copied at once, a part of one character by character.
        (written == 0 ? out.append(value) : out.append(value, written, value.length())).append('"');
    }

    private static void appendEscaped(StringBuilder out, char c) {
        switch (c) {
            case '"' -> out.append("\\\"");
            case '\\' -> out.append("\\\\");
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> out.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
    }
}
