package io.statehouse.proto.agent;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts between the contract's records and JSON, for clients. The node has its own codec, which validates requests. */
public final class AgentJson {
    private AgentJson() {}

    /**
     * Returns the parameters of a request as maps, lists, strings, numbers, booleans and {@link RawJson} values. Null
     * components are left out.
     */
    public static Map<String, Object> params(Record request) {
        Map<String, Object> members = new LinkedHashMap<>();
        RecordShape.of(request.getClass()).forEach(request, (member, value) -> {
            if (value != null) {
                members.put(member.name(), plain(value));
            }
        });
        return members;
    }

    private static Object plain(Object value) {
        if (value instanceof RawJson) {
            return value;
        }
        if (value instanceof Record record) {
            return params(record);
        }
        if (value instanceof List<?> items) {
            return items.stream().map(AgentJson::plain).toList();
        }
        return value instanceof Word word ? word.word() : value;
    }

    /**
     * Parses the result of a method. Unknown members, which a newer server may send, are ignored.
     *
     * @param json valid JSON text
     * @throws IllegalArgumentException if it does not have the shape of the result
     */
    @SuppressWarnings("unchecked") // the method's factory ties R to its shape
    public static <R> R result(AgentMethod<?, R> method, String json) {
        return (R) read(method.result(), new JsonCursor(json));
    }

    /** Parses one record of the contract, like {@link #result}. */
    public static <T extends Record> T parse(Class<T> type, String json) {
        return type.cast(read(RecordShape.of(type), new JsonCursor(json)));
    }

    /** Returns the members of a JSON object, each with its exact text. */
    public static Map<String, RawJson> members(String json) {
        Map<String, RawJson> members = new LinkedHashMap<>();
        JsonCursor in = new JsonCursor(json);
        in.forEachMember(name -> members.put(name, RawJson.of(in.value())));
        return members;
    }

    /** Returns the exact text of each item of a result that is a list, or a page whose first member is one. */
    public static List<String> itemTexts(AgentMethod<?, ?> method, String json) {
        String list = json;
        if (method.result() instanceof RecordShape page) {
            String name = page.names().get(0);
            RawJson member = members(json).get(name);
            list = Objects.requireNonNull(member, name).text();
        }
        JsonCursor in = new JsonCursor(list);
        List<String> items = new ArrayList<>();
        in.forEachItem(() -> items.add(in.value()));
        return items;
    }

    private static Object read(Shape shape, JsonCursor in) {
        if (shape instanceof RecordShape record) {
            return readRecord(record, in);
        }
        if (shape instanceof Shape.ListOf list) {
            List<@Nullable Object> items = new ArrayList<>();
            in.forEachItem(() -> items.add(list.isItemNullable() && in.skipNull() ? null : read(list.item(), in)));
            return Collections.unmodifiableList(items);
        }
        if (shape instanceof Shape.MapOf map) {
            Map<String, Object> members = new LinkedHashMap<>();
            in.forEachMember(name -> members.put(name, read(map.value(), in)));
            return Collections.unmodifiableMap(members);
        }
        if (shape instanceof Shape.Words words) {
            String word = in.string();
            int index = words.words().indexOf(word);
            if (index < 0) {
                throw new IllegalArgumentException("unknown " + words.type().getSimpleName() + ": " + word);
            }
            return words.constants().get(index);
        }
        return shape instanceof Shape.Scalar scalar ? readScalar(scalar, in) : RawJson.of(in.value());
    }

    private static Object readRecord(RecordShape shape, JsonCursor in) {
        Map<String, Object> values = new HashMap<>();
        in.forEachMember(name -> {
            int index = shape.names().indexOf(name);
            RecordShape.Member member = index < 0 ? null : shape.members().get(index);
            if (member == null) {
                in.value();
            } else if (!member.isNullable() || !in.skipNull()) {
                values.put(name, read(member.shape(), in));
            }
        });
        return shape.create(member -> {
            Object value = values.get(member.name());
            if (value == null && !member.isNullable()) {
                throw new IllegalArgumentException(shape.type().getSimpleName() + " has no " + member.name());
            }
            return value;
        });
    }

    private static Object readScalar(Shape.Scalar scalar, JsonCursor in) {
        return switch (scalar) {
            case STRING -> in.string();
            case BOOLEAN -> Boolean.valueOf(in.value());
            case INTEGER -> Long.valueOf(in.value());
            case BIG_INTEGER -> new BigDecimal(in.value()).toBigInteger();
            case DECIMAL -> new BigDecimal(in.value());
            case NULL -> AgentMethod.None.NULL;
        };
    }
}
