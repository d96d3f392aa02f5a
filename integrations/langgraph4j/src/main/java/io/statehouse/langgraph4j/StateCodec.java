package io.statehouse.langgraph4j;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.bsc.langgraph4j.serializer.StateSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Converts state values to JSON and back. Plain values stay human-readable in the store; all others are written by the
 * graph's serializer and encoded in base64.
 */
record StateCodec(StateSerializer<?> serializer) {
    /** Tags a Long; untagged integers decode as Integer. */
    private static final String LONG = "@long";

    private static final String SERIALIZED = "@serialized";
    private static final String VALUE = "value";

    @Nullable
    Object encode(@Nullable Object value) {
        if (value == null || value instanceof Boolean || value instanceof Integer || isPlainText(value)) {
            return value;
        }
        if (value instanceof Long) {
            return Map.of(LONG, value);
        }
        if (value instanceof Double number && Double.isFinite(number)) {
            // BigDecimal keeps the digits stable across a read and a rewrite.
            return new BigDecimal(number.toString());
        }
        if (value instanceof List<?> elements) {
            List<@Nullable Object> encoded = new ArrayList<>();
            elements.forEach(element -> encoded.add(encode(element)));
            return encoded;
        }
        if (value instanceof Map<?, ?> map && map.keySet().stream().allMatch(StateCodec::isPlainName)) {
            // Sorted, because an unchanged value is recognized by its text.
            Map<String, @Nullable Object> encoded = new TreeMap<>();
            map.forEach((name, field) -> encoded.put((String) name, encode(field)));
            return encoded;
        }
        return Map.of(SERIALIZED, Base64.getEncoder().encodeToString(serialize(value)));
    }

    /**
     * Excludes strings with an unpaired surrogate, such as text truncated inside an emoji; UTF-8 cannot encode them.
     */
    private static boolean isPlainText(Object value) {
        return value instanceof String text
                && StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static boolean isPlainName(@Nullable Object name) {
        return name instanceof String text && !text.startsWith("@") && isPlainText(text);
    }

    private byte[] serialize(Object value) {
        try {
            return serializer.dataToBytes(Map.of(VALUE, value));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the graph's serializer cannot write a " + value.getClass().getName()
                            + "; register a serializer for it, or keep it out of the state",
                    e);
        }
    }

    /** Reverses {@link #encode}, given the result of {@code Json.toJava}. */
    @Nullable
    Object decode(@Nullable Object json) {
        if (json instanceof Long number) {
            return number.intValue();
        }
        if (json instanceof BigDecimal number) {
            return number.doubleValue();
        }
        if (json instanceof List<?> elements) {
            List<@Nullable Object> decoded = new ArrayList<>();
            elements.forEach(element -> decoded.add(decode(element)));
            return decoded;
        }
        if (!(json instanceof Map<?, ?> map)) {
            return json;
        }
        if (map.containsKey(LONG)) {
            return map.get(LONG);
        }
        if (map.containsKey(SERIALIZED)) {
            return deserialize(Base64.getDecoder().decode(String.valueOf(map.get(SERIALIZED))));
        }
        Map<String, @Nullable Object> decoded = new HashMap<>();
        map.forEach((name, field) -> decoded.put((String) name, decode(field)));
        return decoded;
    }

    private Object deserialize(byte[] bytes) {
        try {
            return Objects.requireNonNull(serializer.dataFromBytes(bytes).get(VALUE));
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException(
                    "the graph's serializer cannot read a checkpoint value; give the saver the serializer that"
                            + " wrote it",
                    e);
        }
    }
}
