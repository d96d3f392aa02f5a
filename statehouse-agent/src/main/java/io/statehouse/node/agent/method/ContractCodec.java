package io.statehouse.node.agent.method;

import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.RecordShape;
import io.statehouse.proto.agent.Shape;
import io.statehouse.proto.agent.Word;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes and validates requests into the contract's records, and encodes results. */
public final class ContractCodec {
    private ContractCodec() {}

    /** A value that is already parsed, so that it passes through a record without being written and parsed again. */
    private record Tree(JsonNode node) implements RawJson {
        @Override
        public String text() {
            return JsonWriter.text(node);
        }
    }

    public static RawJson raw(JsonNode node) {
        return new Tree(node);
    }

    /** Returns the tree of a value; JSON null if it is absent. */
    public static JsonNode node(@Nullable RawJson value) {
        if (value == null) {
            return DocumentBuilder.NULL;
        }
        return value instanceof Tree tree
                ? tree.node
                : DocumentBuilder.node(JsonBytes.ofTrusted(value.text().getBytes(StandardCharsets.UTF_8)));
    }

    public static Map<String, RawJson> members(JsonObject object) {
        Map<String, RawJson> members = new LinkedHashMap<>();
        object.members().forEach((name, value) -> members.put(name, raw(value)));
        return members;
    }

    public static JsonObject object(Map<String, RawJson> members) {
        DocumentBuilder object = DocumentBuilder.empty();
        members.forEach((name, value) -> object.with(name, node(value)));
        return object.toNode();
    }

    /** Decodes parameters, or throws INVALID_REQUEST with the name of the first that is missing or malformed. */
    public static <T extends Record> T decode(Class<T> type, Params params) {
        return type.cast(decode(RecordShape.of(type), params));
    }

    private static Object decode(RecordShape shape, Params params) {
        return shape.create(member -> {
            if (params.has(member.name())) {
                return decode(member, params);
            }
            if (member.isNullable()) {
                return null;
            }
            if (member.shape() instanceof Shape.Raw) {
                // JSON null is a value here, unlike for any other parameter.
                return raw(params.requiredAny(member.name()));
            }
            throw params.invalid(member.name(), "missing");
        });
    }

    private static Object decode(RecordShape.Member member, Params params) {
        String name = member.name();
        return switch (member.shape()) {
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case STRING -> member.isNotEmpty() ? params.name(name) : params.text(name);
                    case BOOLEAN -> params.flag(name);
                    case INTEGER -> params.whole(name, 0, member.max());
                    case DECIMAL -> params.decimal(name);
                    case BIG_INTEGER, NULL -> throw unsupported(member);
                };
            case Shape.Words words ->
                words.constants().get(words.words().indexOf(params.word(name, words.words(), null)));
            case Shape.Raw any -> raw(params.requiredAny(name));
            case RecordShape record -> nested(record, params.object(name).toNode(), params, name);
            case Shape.ListOf list -> items(list.item(), member, params);
            case Shape.MapOf map ->
                map.value() == Shape.Scalar.STRING
                        ? params.textsByName(name)
                        : members(params.object(name).toNode());
        };
    }

    private static List<?> items(Shape item, RecordShape.Member member, Params params) {
        String name = member.name();
        if (item == Shape.Scalar.STRING) {
            return params.texts(name);
        }
        List<Object> items = new ArrayList<>();
        for (JsonNode node : Objects.requireNonNull(params.optionalArray(name)).items()) {
            if (item instanceof RecordShape record) {
                if (!(node instanceof JsonObject object)) {
                    throw params.invalid(name, "not an array of {" + String.join(", ", record.names()) + "}");
                }
                items.add(nested(record, object, params, name + "[" + items.size() + "]"));
            } else if (item != Shape.Scalar.INTEGER) {
                throw unsupported(member);
            } else if (node instanceof JsonNumber number && number.isWhole()) {
                items.add(Long.parseLong(number.text()));
            } else {
                throw params.invalid(name, "not an array of whole numbers");
            }
        }
        return items;
    }

    /** Errors in objects that are not closed name the bare member, as released clients expect. */
    private static Object nested(RecordShape shape, JsonObject object, Params parent, String name) {
        if (!shape.isClosed()) {
            return decode(shape, Params.of(object, List.of()));
        }
        Params params = parent.child(name, object);
        params.requireKnown(shape.names());
        return decode(shape, params);
    }

    private static IllegalStateException unsupported(RecordShape.Member member) {
        return new IllegalStateException("a parameter cannot have the type of " + member.accessor());
    }

    public static JsonNode encode(Record value) {
        return encode(RecordShape.of(value.getClass()), value);
    }

    static JsonNode encode(Shape shape, @Nullable Object value) {
        if (value == null) {
            return DocumentBuilder.NULL;
        }
        return switch (shape) {
            case Shape.Scalar scalar ->
                switch (scalar) {
                    case STRING -> new JsonString((String) value);
                    case BOOLEAN -> new JsonBoolean((Boolean) value);
                    case INTEGER, BIG_INTEGER -> new JsonNumber(value.toString());
                    case DECIMAL -> new JsonNumber(((BigDecimal) value).toPlainString());
                    case NULL -> DocumentBuilder.NULL;
                };
            case Shape.Words words -> new JsonString(((Word) value).word());
            case Shape.Raw any -> node((RawJson) value);
            case Shape.ListOf list ->
                new JsonArray(((List<?>) value)
                        .stream().map(item -> encode(list.item(), item)).toList());
            case Shape.MapOf map -> {
                DocumentBuilder object = DocumentBuilder.empty();
                ((Map<?, ?>) value).forEach((name, one) -> object.with((String) name, encode(map.value(), one)));
                yield object.toNode();
            }
            case RecordShape record -> {
                DocumentBuilder object = DocumentBuilder.empty();
                record.forEach(value, (member, one) -> {
                    if (one != null || !member.isOmitted()) {
                        object.with(member.name(), encode(member.shape(), one));
                    }
                });
                yield object.toNode();
            }
        };
    }
}
