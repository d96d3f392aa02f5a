package io.statehouse.client;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.TypeAdapter;
import io.statehouse.proto.agent.RawJson;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts plain Java values to JSON text and back. */
final class JsonWriting {
    static final TypeAdapter<JsonElement> ELEMENTS = new Gson().getAdapter(JsonElement.class);

    static final int DEPTH_MAX = 255;
    private static final int TYPICAL_CHARS = 128;

    /** Escaped because older JavaScript treats U+2028 and U+2029 as line terminators. */
    private static final char LINE_SEPARATOR = '\u2028';

    private static final char PARAGRAPH_SEPARATOR = '\u2029';

    private JsonWriting() {}

    static String write(@Nullable Object value) {
        var out = new StringBuilder(TYPICAL_CHARS);
        write(value, out, 0);
        return out.toString();
    }

    private static void write(@Nullable Object value, StringBuilder out, int depth) {
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("nests deeper than " + DEPTH_MAX + " levels");
        }
        if (value == null) {
            out.append("null");
        } else if (value instanceof Json json) {
            out.append(json.text());
        } else if (value instanceof RawJson raw) {
            out.append(raw.text());
        } else if (value instanceof Map<?, ?> map) {
            writeObject(map, out, depth);
        } else if (value instanceof Iterable<?> elements) {
            writeArray(elements, out, depth);
        } else if (value instanceof Boolean truth) {
            out.append(truth.booleanValue());
        } else if (value instanceof Number number) {
            out.append(digits(number));
        } else if (value instanceof CharSequence text) {
            writeText(text.toString(), out);
        } else if (JsonBinding.supports(value)) {
            out.append(JsonBinding.write(value));
        } else {
            throw new IllegalArgumentException(
                    "cannot convert " + value.getClass().getName() + " to JSON");
        }
    }

    private static void writeArray(Iterable<?> elements, StringBuilder out, int depth) {
        char before = '[';
        for (Object element : elements) {
            write(element, out.append(before), depth + 1);
            before = ',';
        }
        out.append(before == '[' ? "[]" : "]");
    }

    private static void writeObject(Map<?, ?> map, StringBuilder out, int depth) {
        char before = '{';
        for (var field : map.entrySet()) {
            if (!(field.getKey() instanceof String name)) {
                throw new IllegalArgumentException("the field names of a JSON object must be strings");
            }
            writeText(name, out.append(before));
            write(field.getValue(), out.append(':'), depth + 1);
            before = ',';
        }
        out.append(before == '{' ? "{}" : "}");
    }

    private static void writeText(String text, StringBuilder out) {
        out.append('"');
        int written = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' '
                    || c == '"'
                    || c == '\\'
                    || c == LINE_SEPARATOR
                    || c == PARAGRAPH_SEPARATOR
                    || isLoneSurrogate(text, i)) {
                escape(c, out.append(text, written, i));
                written = i + 1;
            }
        }
        // Appending a whole string is a bulk copy; appending a range copies character by character.
        (written == 0 ? out.append(text) : out.append(text, written, text.length())).append('"');
    }

    /** The escapes must never change, because the server recognizes a retried transaction by its contents. */
    private static void escape(char c, StringBuilder out) {
        int named = "\"\\\t\b\n\r\f".indexOf(c);
        if (named >= 0) {
            out.append('\\').append("\"\\tbnrf".charAt(named));
        } else {
            out.append("\\u").append(HexFormat.of().toHexDigits(c));
        }
    }

    private static String digits(Number number) {
        if (number instanceof Double || number instanceof Float) {
            if (!Double.isFinite(number.doubleValue())) {
                throw new IllegalArgumentException("cannot convert " + number + " to JSON");
            }
            return number.toString();
        }
        if (number instanceof Long
                || number instanceof Integer
                || number instanceof Short
                || number instanceof Byte
                || number instanceof BigInteger
                || number instanceof BigDecimal) {
            return number.toString();
        }
        throw new IllegalArgumentException("cannot convert " + number.getClass().getName() + " to JSON");
    }

    /** Returns the compact JSON text of a tree. */
    static String text(JsonElement value) {
        return escapeLoneSurrogates(ELEMENTS.toJson(value));
    }

    /** Escapes the lone surrogates in valid JSON text. They have no UTF-8 form, and would arrive as question marks. */
    static String escapeLoneSurrogates(String json) {
        StringBuilder out = new StringBuilder();
        int written = 0;
        for (int i = 0; i < json.length(); i++) {
            if (isLoneSurrogate(json, i)) {
                escape(json.charAt(i), out.append(json, written, i));
                written = i + 1;
            }
        }
        return written == 0 ? json : out.append(json, written, json.length()).toString();
    }

    private static boolean isLoneSurrogate(String text, int index) {
        char c = text.charAt(index);
        if (!Character.isSurrogate(c)) {
            return false;
        }
        return Character.isHighSurrogate(c)
                ? index + 1 == text.length() || !Character.isLowSurrogate(text.charAt(index + 1))
                : index == 0 || !Character.isHighSurrogate(text.charAt(index - 1));
    }

    static @Nullable Object toJava(JsonElement element) {
        if (element.isJsonNull()) {
            return null;
        }
        if (element.isJsonArray()) {
            List<@Nullable Object> list = new ArrayList<>();
            element.getAsJsonArray().forEach(e -> list.add(toJava(e)));
            return Collections.unmodifiableList(list);
        }
        if (element.isJsonObject()) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            element.getAsJsonObject().entrySet().forEach(e -> map.put(e.getKey(), toJava(e.getValue())));
            return Collections.unmodifiableMap(map);
        }
        return toJava(element.getAsJsonPrimitive());
    }

    private static Object toJava(JsonPrimitive primitive) {
        if (primitive.isBoolean()) {
            return primitive.getAsBoolean();
        }
        if (primitive.isString()) {
            return primitive.getAsString();
        }
        return number(primitive.getAsString());
    }

    /** Converts the text of a JSON number without losing digits. */
    static Number number(String digits) {
        if (digits.chars().anyMatch(c -> c == '.' || c == 'e' || c == 'E')) {
            return new BigDecimal(digits);
        }
        var whole = new BigInteger(digits);
        return whole.bitLength() < Long.SIZE ? (Number) whole.longValue() : whole;
    }
}
