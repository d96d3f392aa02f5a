package io.statehouse.springai;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the objects of providers' SDKs, which are optional dependencies, by reflection. */
final class Accessors {
    private Accessors() {}

    /** Follows a dotted path of accessors and map keys through {@link Optional}s. Returns null if any of them is absent. */
    static @Nullable Object read(@Nullable Object root, String path) {
        Object value = root;
        for (String name : path.split("\\.", -1)) {
            value = value == null ? null : member(value, name);
            value = value instanceof Optional<?> optional ? optional.orElse(null) : value;
        }
        return value;
    }

    /** Returns the first positive number at one of the paths, or 0. */
    static long count(@Nullable Object root, String... paths) {
        for (String path : paths) {
            if (read(root, path) instanceof Number number && number.longValue() > 0) {
                return number.longValue();
            }
        }
        return 0;
    }

    /** Returns a member of a response. The SDKs of OpenAI and Anthropic keep those that they do not declare as JSON. */
    static @Nullable Object field(Object owner, String name) {
        Object declared = read(owner, name);
        Object value = declared == null ? read(owner, "_additionalProperties." + name) : declared;
        if (value == null || !value.getClass().getSimpleName().startsWith("Json")) {
            return value;
        }
        if (read(value, "asArray") instanceof List<?> items) {
            return items.stream().map(item -> read(item, "asObject")).toList();
        }
        for (String form : List.of("asNumber", "asBoolean", "asString", "asObject")) {
            Object plain = read(value, form);
            if (plain != null) {
                return plain;
            }
        }
        return null;
    }

    private static @Nullable Object member(Object owner, String name) {
        if (owner instanceof Map<?, ?> map) {
            return map.get(name);
        }
        try {
            Method accessor = owner.getClass().getMethod(name);
            var _ = accessor.trySetAccessible();
            return accessor.invoke(owner);
        } catch (ReflectiveOperationException | LinkageError absent) {
            return null;
        }
    }
}
