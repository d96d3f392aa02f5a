package io.statehouse.node.agent.method;

import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.json.ObjectBuilder;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a JSON object, member by member in order. */
public final class DocumentBuilder {
    public static final JsonNode NULL = new JsonNull();

    private final ObjectBuilder members;

    private DocumentBuilder(JsonObject first) {
        this.members = new ObjectBuilder(first);
    }

    public static DocumentBuilder empty() {
        return new DocumentBuilder(JsonObject.EMPTY);
    }

    public static DocumentBuilder of(JsonNode object) {
        return new DocumentBuilder((JsonObject) object);
    }

    public static DocumentBuilder parse(JsonBytes json) {
        return of(node(json));
    }

    public static JsonNode node(JsonBytes json) {
        return JsonGuard.stored(json);
    }

    public DocumentBuilder with(String name, @Nullable JsonNode value) {
        members.set(name, value == null ? NULL : value);
        return this;
    }

    public DocumentBuilder with(String name, DocumentBuilder value) {
        return with(name, value.toNode());
    }

    public DocumentBuilder with(String name, @Nullable String value) {
        return with(name, value == null ? NULL : string(value));
    }

    public DocumentBuilder with(String name, long value) {
        return with(name, new JsonNumber(Long.toString(value)));
    }

    public DocumentBuilder with(String name, boolean value) {
        return with(name, new JsonBoolean(value));
    }

    public JsonNode node(String name) {
        return Objects.requireNonNullElse(members.get(name), NULL);
    }

    public boolean has(String name) {
        return !(node(name) instanceof JsonNull);
    }

    /** Returns a string member, or an empty string if there is none. */
    public String text(String name) {
        return node(name) instanceof JsonString string ? string.value() : "";
    }

    public @Nullable String optionalText(String name) {
        return node(name) instanceof JsonString string ? string.value() : null;
    }

    public BigDecimal decimal(String name) {
        return node(name) instanceof JsonNumber number ? new BigDecimal(number.text()) : BigDecimal.ZERO;
    }

    public long number(String name) {
        return node(name) instanceof JsonNumber number ? Long.parseLong(number.text()) : 0;
    }

    /** Returns an object member, or an empty object if there is none. */
    public DocumentBuilder object(String name) {
        return node(name) instanceof JsonObject object ? of(object) : empty();
    }

    /** Returns the items of an array member, or none. */
    public List<JsonNode> items(String name) {
        return node(name) instanceof JsonArray array ? array.items() : List.of();
    }

    public boolean flag(String name) {
        return node(name) instanceof JsonBoolean flag && flag.value();
    }

    /** Returns the members of an object of strings, in order. */
    public Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        toNode().members().keySet().forEach(name -> texts.put(name, text(name)));
        return texts;
    }

    public JsonObject toNode() {
        return members.build();
    }

    public JsonBytes toJson() {
        return JsonWriter.write(toNode());
    }

    public String toText() {
        return JsonWriter.text(toNode());
    }

    public static JsonNode string(String value) {
        return new JsonString(value);
    }

    public static JsonNode list(List<? extends JsonNode> items) {
        return new JsonArray(List.copyOf(items));
    }

    public static JsonNode list(Stream<DocumentBuilder> items) {
        return list(items.map(DocumentBuilder::toNode).toList());
    }

    public static JsonNode strings(Collection<String> items) {
        return list(items.stream().map(DocumentBuilder::string).toList());
    }

    /** Formats a time as RFC 3339 in UTC. */
    public static String time(long millis) {
        return DateTimeFormatter.ISO_INSTANT.format(Instant.ofEpochMilli(millis));
    }
}
