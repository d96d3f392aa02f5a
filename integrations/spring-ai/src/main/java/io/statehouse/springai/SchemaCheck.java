package io.statehouse.springai;

import io.statehouse.client.Json;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks tool arguments against the {@code type}, {@code enum} and {@code required} keywords of a JSON Schema.
 *
 * <p>Spring AI converts arguments inside the tool call, where a failure would count as an unknown outcome. It also coerces
 * {@code "500"} to 500, so a guard could see a different value than the tool.
 */
final class SchemaCheck {
    private SchemaCheck() {}

    /** Throws {@link IllegalArgumentException} at the first violation. */
    static void require(Json schema, Json arguments) {
        check(schema.toJava(), arguments.toJava(), "$");
    }

    private static void check(@Nullable Object rules, @Nullable Object value, String path) {
        if (!(rules instanceof Map<?, ?> schema)) {
            return;
        }
        Object type = schema.get("type");
        List<?> types = type instanceof List<?> several
                ? several
                : Stream.ofNullable(type).toList();
        if (!types.isEmpty() && types.stream().noneMatch(one -> isOfType(value, String.valueOf(one)))) {
            throw new IllegalArgumentException(path + " must be of type " + type);
        }
        if (value instanceof String && schema.get("enum") instanceof List<?> allowed && !allowed.contains(value)) {
            throw new IllegalArgumentException(path + " must be one of " + allowed);
        }
        if (value instanceof List<?> elements) {
            elements.forEach(element -> check(schema.get("items"), element, path + "[]"));
        }
        if (value instanceof Map<?, ?> members) {
            checkMembers(schema, members, path);
        }
    }

    private static void checkMembers(Map<?, ?> schema, Map<?, ?> members, String path) {
        List<?> required = schema.get("required") instanceof List<?> names ? names : List.of();
        for (Object name : required) {
            if (!members.containsKey(name)) {
                throw new IllegalArgumentException(path + "." + name + " is required");
            }
        }
        if (schema.get("properties") instanceof Map<?, ?> properties) {
            members.forEach((name, member) -> {
                // Models send null for optional arguments.
                if (member != null || required.contains(name)) {
                    check(properties.get(name), member, path + "." + name);
                }
            });
        }
    }

    private static boolean isOfType(@Nullable Object value, String type) {
        return switch (type) {
            case "object" -> value instanceof Map;
            case "array" -> value instanceof List;
            case "string" -> value instanceof String;
            case "boolean" -> value instanceof Boolean;
            case "number" -> value instanceof Number;
            case "integer" ->
                value instanceof BigDecimal decimal
                        ? decimal.stripTrailingZeros().scale() <= 0
                        : value instanceof Number;
            case "null" -> value == null;
            default -> true;
        };
    }
}
