package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes history lines as JSON. A record becomes an object with a member for each non-null component, plus its name in
 * {@code t} if it implements a sealed interface. Any other record with one component, such as a commit timestamp, is
 * encoded as that component.
 */
final class RecordJson {
    private static final String TYPE = "t";
    private static final int DEPTH_MAX = 32;

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return Shape.of(type);
        }
    };

    /** The records of a sealed interface by their names. */
    private static final ClassValue<Map<String, Class<?>>> KINDS = new ClassValue<>() {
        @Override
        protected Map<String, Class<?>> computeValue(Class<?> type) {
            Map<String, Class<?>> kinds = new HashMap<>();
            for (Class<?> kind : type.getPermittedSubclasses()) {
                kinds.putAll(kind.isSealed() ? get(kind) : Map.of(kind.getSimpleName(), kind));
            }
            return kinds;
        }
    };

    private RecordJson() {}

    private record Shape(Constructor<?> constructor, List<RecordComponent> components, boolean hasName) {
        static Shape of(Class<?> type) {
            List<RecordComponent> components = List.of(type.getRecordComponents());
            try {
                var constructor = type.getDeclaredConstructor(
                        components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
                return new Shape(
                        constructor,
                        components,
                        Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed));
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("every record has such a constructor", e);
            }
        }

        boolean isPlain() {
            return !hasName && components.size() == 1;
        }
    }

    /** Encodes a line without its terminator. */
    static byte[] encode(HistoryLine line) {
        return JsonWriter.text(encode((Object) line)).getBytes(StandardCharsets.UTF_8);
    }

    private static JsonNode encode(Object value) {
        return switch (value) {
            case String text -> new JsonString(text);
            // Encoded as a string to preserve its exact bytes.
            case JsonBytes json -> new JsonString(json.toString());
            case Boolean flag -> new JsonBoolean(flag);
            case Number number -> new JsonNumber(number.toString());
            case Enum<?> constant -> new JsonString(constant.name());
            case List<?> list ->
                new JsonArray(list.stream().map(RecordJson::encode).toList());
            case Record members -> encode(members);
            default -> throw new IllegalArgumentException("no part of a history: " + value.getClass());
        };
    }

    private static JsonNode encode(Record value) {
        Shape shape = SHAPES.get(value.getClass());
        Map<String, JsonNode> members = new LinkedHashMap<>();
        if (shape.hasName()) {
            members.put(TYPE, new JsonString(value.getClass().getSimpleName()));
        }
        for (RecordComponent component : shape.components()) {
            Object part = part(value, component);
            if (part != null) {
                members.put(component.getName(), encode(part));
            }
        }
        return shape.isPlain() ? members.values().iterator().next() : new JsonObject(members);
    }

    private static @Nullable Object part(Record value, RecordComponent component) {
        try {
            return component.getAccessor().invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("every component can be read", e);
        }
    }

    static HistoryLine decode(byte[] line) {
        try {
            return (HistoryLine) decode(JsonParser.parse(line, DEPTH_MAX), HistoryLine.class);
        } catch (JsonSyntaxException e) {
            throw new HistoryFormatException("not a line of JSON: " + e.getMessage(), e);
        }
    }

    private static Object decode(JsonNode node, Type type) {
        if (type instanceof ParameterizedType list) {
            return JsonMembers.listOf(node, item -> decode(item, list.getActualTypeArguments()[0]));
        }
        Class<?> known = (Class<?>) type;
        if (known == long.class || known == Long.class) {
            return JsonMembers.numberOf(node);
        }
        if (known == int.class) {
            return Math.toIntExact(JsonMembers.numberOf(node));
        }
        if (known == boolean.class) {
            return node instanceof JsonBoolean flag && flag.value();
        }
        if (known.isSealed()) {
            String name = JsonMembers.read(node).text(TYPE);
            Class<?> kind = KINDS.get(known).get(name);
            if (kind == null) {
                throw new HistoryFormatException("unknown " + known.getSimpleName() + " " + name);
            }
            return decodeRecord(node, kind);
        }
        return known.isRecord() ? decodeRecord(node, known) : decodeText(JsonMembers.textOf(node), known);
    }

    private static Object decodeText(String text, Class<?> type) {
        if (type == String.class) {
            return text;
        }
        if (type == JsonBytes.class) {
            return JsonBytes.ofTrusted(text.getBytes(StandardCharsets.UTF_8));
        }
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(text))
                .findFirst()
                .orElseThrow(() -> new HistoryFormatException("unknown " + type.getSimpleName() + " " + text));
    }

    private static Object decodeRecord(JsonNode node, Class<?> type) {
        Shape shape = SHAPES.get(type);
        Object[] parts = shape.components().stream()
                .map(component -> shape.isPlain()
                        ? decode(node, component.getGenericType())
                        : decodeMember(JsonMembers.read(node), component))
                .toArray();
        try {
            return shape.constructor().newInstance(parts);
        } catch (InvocationTargetException e) {
            throw new HistoryFormatException("a value out of its range: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("every record can be made", e);
        }
    }

    private static @Nullable Object decodeMember(JsonMembers in, RecordComponent component) {
        String name = component.getName();
        return !in.has(name) && component.getAnnotatedType().isAnnotationPresent(Nullable.class)
                ? null
                : decode(in.node(name), component.getGenericType());
    }
}
