package io.statehouse.springai;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Metadata of any classes as what JSON can hold, and back. What JSON has no form for becomes its text, but for bytes: models want some of
 * theirs back.
 */
final class PlainValues {
    private static final String BYTES = "@bytes";

    private PlainValues() {}

    static @Nullable Object of(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            // Sorted, for a message that was read and is written again is known by its text.
            Map<String, @Nullable Object> fields = new TreeMap<>();
            map.forEach((name, field) -> fields.put(String.valueOf(name), of(field)));
            return fields;
        }
        if (value instanceof Iterable<?> elements) {
            List<@Nullable Object> list = new ArrayList<>();
            elements.forEach(element -> list.add(of(element)));
            return list;
        }
        if (value instanceof byte[] bytes) {
            return Map.of(BYTES, Base64.getEncoder().encodeToString(bytes));
        }
        if (value instanceof Double || value instanceof Float) {
            String digits = value.toString();
            // They stay the same when it is read and written again.
            return Double.isFinite(((Number) value).doubleValue()) ? new BigDecimal(digits) : digits;
        }
        boolean isPlain = value == null
                || value instanceof Boolean
                || value instanceof Integer
                || value instanceof Long
                || value instanceof BigDecimal;
        return isPlain ? value : String.valueOf(value);
    }

    /** The metadata of a message, of which none is null; there may be none. */
    static Map<String, Object> read(@Nullable Object json) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (json instanceof Map<?, ?> map) {
            map.forEach((name, field) -> {
                Object value = value(field);
                if (value != null) {
                    fields.put(String.valueOf(name), value);
                }
            });
        }
        return fields;
    }

    private static @Nullable Object value(@Nullable Object json) {
        if (json instanceof Map<?, ?> map) {
            return map.size() == 1 && map.get(BYTES) instanceof String bytes
                    ? Base64.getDecoder().decode(bytes)
                    : read(json);
        }
        if (json instanceof List<?> elements) {
            List<@Nullable Object> list = new ArrayList<>();
            elements.forEach(element -> list.add(value(element)));
            return list;
        }
        if (json instanceof Long number && number.intValue() == number) {
            return number.intValue();
        }
        return json instanceof BigDecimal number ? (Object) number.doubleValue() : json;
    }
}
