package io.statehouse.statemachine.json;

import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.HexFormat;
import java.util.List;

/** Writes a tree as compact JSON. It preserves member order and number text, and escapes only where required. */
public final class JsonWriter {
    private JsonWriter() {}

    public static JsonBytes write(JsonNode node) {
        return JsonBytes.ofTrusted(put(ByteWriter.begin(), node, false).toBytes());
    }

    /** Returns the compact JSON text. */
    public static String text(JsonNode node) {
        return put(ByteWriter.begin(), node, false).toText();
    }

    /** Returns the SHA-256 of the compact text with the members of each object sorted by name. */
    public static byte[] sortedSha256(JsonNode node) {
        return put(ByteWriter.begin(), node, true).toSha256();
    }

    private static ByteWriter put(ByteWriter out, JsonNode node, boolean isSorted) {
        return switch (node) {
            case JsonString string -> putString(out, string.value());
            case JsonNumber number -> out.putUtf8(number.text());
            case JsonObject object ->
                putMembers(out, isSorted ? object.ordered().sorted() : object.ordered(), isSorted);
            case JsonArray array -> putItems(out, array.items(), isSorted);
            case JsonBoolean bool -> out.putUtf8(Boolean.toString(bool.value()));
            case JsonNull ignored -> out.putUtf8("null");
        };
    }

    private static ByteWriter putItems(ByteWriter out, List<JsonNode> items, boolean isSorted) {
        out.put('[');
        for (int i = 0; i < items.size(); i++) {
            put(i == 0 ? out : out.put(','), items.get(i), isSorted);
        }
        return out.put(']');
    }

    private static ByteWriter putMembers(ByteWriter out, ObjectMembers members, boolean isSorted) {
        out.put('{');
        for (int i = 0; i < members.size(); i++) {
            putString(i == 0 ? out : out.put(','), members.name(i));
            put(out.put(':'), members.value(i), isSorted);
        }
        return out.put('}');
    }

    private static ByteWriter putString(ByteWriter out, String value) {
        out.put('"');
        int written = 0;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || LoneSurrogates.isAt(value, i)) {
                out.putUtf8(value, written, i).putUtf8(escaped(c));
                written = i + 1;
            }
        }
        return out.putUtf8(value, written, value.length()).put('"');
    }

    private static String escaped(char c) {
        return switch (c) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(c);
        };
    }
}
