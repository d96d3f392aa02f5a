package io.statehouse.cli.output;

import io.statehouse.client.Json;
import io.statehouse.proto.text.Printable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Formats JSON text without parsing its values, which preserves numbers, duplicate names and field order.
 *
 * <p>The methods expect JSON that the server has validated, but never recurse and terminate on any input. Control and
 * invisible characters are written as JSON escapes, which does not change the value.
 */
public final class JsonText {
    private static final String INDENT = "  ";

    /** Caps indentation, so that a deeply nested value cannot exhaust memory with spaces. */
    private static final int INDENTED_DEPTH_MAX = 200;

    private JsonText() {}

    /** Returns a value as compact JSON, or the text {@code null} if it is absent. */
    public static String of(@Nullable Json value) {
        return value == null ? "null" : compact(value.text());
    }

    /** Removes the whitespace between tokens. */
    public static String compact(String json) {
        return Printable.of(stripped(json));
    }

    private static String stripped(String json) {
        var out = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); ) {
            char c = json.charAt(i);
            if (c == '"') {
                i = copyString(json, i, out);
            } else {
                if (!isSpace(c)) {
                    out.append(c);
                }
                i++;
            }
        }
        return out.toString();
    }

    /** Formats JSON with one field or element per line, indented by two spaces. */
    public static String pretty(String json) {
        String compact = compact(json);
        var out = new StringBuilder(compact.length() * 2);
        int depth = 0;
        for (int i = 0; i < compact.length(); ) {
            char c = compact.charAt(i);
            switch (c) {
                case '"' -> i = copyString(compact, i, out) - 1;
                case '{', '[' -> {
                    out.append(c);
                    if (i + 1 < compact.length() && isClosing(compact.charAt(i + 1))) {
                        out.append(compact.charAt(++i));
                    } else {
                        newLine(out, ++depth);
                    }
                }
                case '}', ']' -> {
                    newLine(out, --depth);
                    out.append(c);
                }
                case ',' -> {
                    out.append(c);
                    newLine(out, depth);
                }
                case ':' -> out.append(": ");
                default -> out.append(c);
            }
            i++;
        }
        return out.toString();
    }

    /** The texts of an array's elements, in order. */
    public static List<String> elements(String json) {
        String compact = stripped(json);
        List<String> elements = new ArrayList<>();
        int from = 1;
        int last = compact.length() - 1;
        while (from < last) {
            int to = endOfValue(compact, from);
            elements.add(compact.substring(from, to));
            from = to + 1;
        }
        return List.copyOf(elements);
    }

    /** A field of an object: its name, and the text of its value. */
    public record Field(String name, String json) {}

    /** Returns an object's fields in order, including duplicates, or an empty list if the JSON is not an object. */
    public static List<Field> fields(String json) {
        String compact = stripped(json);
        if (!compact.startsWith("{")) {
            return List.of();
        }
        List<Field> fields = new ArrayList<>();
        int from = 1;
        int last = compact.length() - 1;
        while (from < last) {
            int colon = endOfValue(compact, from);
            int to = endOfValue(compact, Math.min(colon + 1, last));
            fields.add(new Field(
                    string(compact.substring(from, colon)), compact.substring(Math.min(colon + 1, last), to)));
            from = to + 1;
        }
        return List.copyOf(fields);
    }

    /** Returns the JSON text of a field's value, or the text {@code null} if the field is missing. */
    public static String field(String json, String name) {
        return fields(json).stream()
                .filter(field -> field.name().equals(name))
                .map(Field::json)
                .findFirst()
                .orElse("null");
    }

    /** Returns a string field, or an empty string if it is missing or not a string. */
    public static String text(String json, String name) {
        String value = field(json, name);
        return value.startsWith("\"") ? string(value) : "";
    }

    /** Returns an integer field, or 0 if it is missing or null. */
    public static long number(String json, String name) {
        String value = field(json, name);
        return value.equals("null") ? 0 : Json.parse(value).longValue();
    }

    /** Decodes a JSON string literal. */
    public static String string(String json) {
        var text = new StringBuilder(json.length());
        int end = json.length() - 1;
        for (int i = 1; i < end; i++) {
            char c = json.charAt(i);
            if (c != '\\' || i + 1 >= end) {
                text.append(c);
                continue;
            }
            char escaped = json.charAt(++i);
            if (escaped == 'u' && i + 4 < json.length()) {
                text.append(unit(json, i + 1));
                i += 4;
            } else {
                text.append(unescaped(escaped));
            }
        }
        return text.toString();
    }

    /** Encodes text as a JSON string literal. */
    public static String quote(String text) {
        var out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(c);
            }
        }
        return Printable.of(out.append('"').toString());
    }

    // Returns the index of the ',', ':' or closing bracket that follows the value starting at from.
    private static int endOfValue(String compact, int from) {
        int depth = 0;
        for (int i = from; i < compact.length(); ) {
            char c = compact.charAt(i);
            if (c == '"') {
                i = endOfString(compact, i);
                continue;
            }
            if (c == '{' || c == '[') {
                depth++;
            } else if (isClosing(c) && --depth < 0) {
                return i;
            } else if (depth == 0 && (c == ',' || c == ':')) {
                return i;
            }
            i++;
        }
        return compact.length();
    }

    // Returns the index after the string's closing quote.
    private static int endOfString(String json, int from) {
        for (int i = from + 1; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '"') {
                return i + 1;
            }
        }
        return json.length();
    }

    private static int copyString(String json, int from, StringBuilder out) {
        int end = endOfString(json, from);
        out.append(json, from, end);
        return end;
    }

    private static void newLine(StringBuilder out, int depth) {
        out.append('\n').append(INDENT.repeat(Math.min(Math.max(depth, 0), INDENTED_DEPTH_MAX)));
    }

    private static char unescaped(char escaped) {
        return switch (escaped) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'f' -> '\f';
            default -> escaped;
        };
    }

    private static char unit(String json, int from) {
        int unit = 0;
        for (int i = from; i < from + 4; i++) {
            unit = unit * 16 + Math.max(Character.digit(json.charAt(i), 16), 0);
        }
        return (char) unit;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\r' || c == '\t';
    }

    private static boolean isClosing(char c) {
        return c == '}' || c == ']';
    }
}
