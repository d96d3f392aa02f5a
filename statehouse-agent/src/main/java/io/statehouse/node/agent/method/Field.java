package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/**
 * A field that an update may change.
 *
 * @param words the allowed values of a WORD field; empty for other kinds
 */
public record Field(String name, Kind kind, List<String> words) {
    /** The type of a field's value. */
    public enum Kind {
        TEXT,
        TEXT_OR_NULL,
        UUID_OR_NULL,
        TIME_OR_NULL,
        NUMBERS_OR_NULL,
        WORD,
        OBJECT,
        TEXTS,
        ANY
    }

    public static Field of(String name, Kind kind) {
        return new Field(name, kind, List.of());
    }

    public static Field word(String name, List<String> words) {
        return new Field(name, Kind.WORD, words);
    }

    /** Copies the fields that are present in the parameters into a document and leaves the others unchanged. */
    static void copy(List<Field> fields, Params given, DocumentBuilder into) {
        for (Field field : fields) {
            if (given.has(field.name)) {
                into.with(field.name, field.value(given));
            } else if (given.isGiven(field.name) && field.mayBeNull()) {
                into.with(field.name, DocumentBuilder.NULL);
            }
        }
    }

    private boolean mayBeNull() {
        return switch (kind) {
            case TEXT_OR_NULL, UUID_OR_NULL, TIME_OR_NULL, NUMBERS_OR_NULL, ANY -> true;
            case TEXT, WORD, OBJECT, TEXTS -> false;
        };
    }

    private JsonNode value(Params given) {
        return switch (kind) {
            case TEXT, TEXT_OR_NULL -> DocumentBuilder.string(given.text(name));
            case UUID_OR_NULL -> DocumentBuilder.string(given.uuid(name));
            case TIME_OR_NULL -> DocumentBuilder.string(DocumentBuilder.time(millis(name, given.text(name))));
            case NUMBERS_OR_NULL -> numbers(given);
            case WORD -> DocumentBuilder.string(given.word(name, words, null));
            case OBJECT -> given.object(name).toNode();
            case TEXTS -> DocumentBuilder.strings(given.texts(name));
            case ANY -> given.requiredAny(name);
        };
    }

    private JsonNode numbers(Params given) {
        JsonArray array = given.optionalArray(name);
        if (array == null || !array.items().stream().allMatch(JsonNumber.class::isInstance)) {
            throw Refusals.invalid(name, "not an array of numbers");
        }
        return array;
    }

    /** Parses an RFC 3339 time into epoch milliseconds. */
    public static long millis(String name, String time) {
        try {
            return Instant.parse(time).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            throw Refusals.invalid(name, "not an RFC 3339 time in UTC");
        }
    }
}
