package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.text.Spelling;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parameters of a call. Accessors throw INVALID_REQUEST for one that is missing or malformed; null means absent. */
public final class Params {
    private static final Pattern UUID =
            Pattern.compile("[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}");

    private final JsonObject given;

    /** The path of this object, which precedes member names in errors. */
    private final String path;

    private Params(JsonObject given) {
        this(given, "");
    }

    private Params(JsonObject given, String path) {
        this.given = given;
        this.path = path;
    }

    /**
     * Wraps parameters that were given by name or by position.
     *
     * @param names the names in positional order
     */
    public static Params of(JsonNode params, List<String> names) {
        return switch (params) {
            case JsonObject object -> new Params(object);
            case JsonArray array -> new Params(new JsonObject(positional(array, names)));
            case JsonNull none -> new Params(JsonObject.EMPTY);
            case JsonBoolean other -> throw notParams();
            case JsonNumber other -> throw notParams();
            case JsonString other -> throw notParams();
        };
    }

    private static RuntimeException notParams() {
        return Refusals.invalid("params", "neither an object nor an array");
    }

    private static Map<String, JsonNode> positional(JsonArray array, List<String> names) {
        if (array.items().size() > names.size()) {
            throw Refusals.invalid("params", "at most " + names.size() + " are taken: " + String.join(", ", names));
        }
        Map<String, JsonNode> given = new LinkedHashMap<>();
        for (int index = 0; index < array.items().size(); index++) {
            given.put(names.get(index), array.items().get(index));
        }
        return given;
    }

    /** Returns the members of a nested object, whose errors name their full path. */
    Params child(String name, JsonObject object) {
        return new Params(object, path + name + ".");
    }

    ServiceException invalid(String name, String problem) {
        return Refusals.invalid(path + name, problem);
    }

    public boolean has(String name) {
        return any(name) != null;
    }

    /** Rejects unknown names, so that a misspelled parameter is not silently ignored. */
    public void requireKnown(List<String> names) {
        for (String name : given.members().keySet()) {
            if (!names.contains(name)) {
                throw invalid(
                        shown(name),
                        names.isEmpty()
                                ? "unknown; the method takes no parameters"
                                : "unknown; did you mean " + Spelling.nearest(shown(name), names.stream())
                                        + "? There are " + String.join(", ", names));
            }
        }
    }

    public JsonObject toNode() {
        return given;
    }

    /** Returns whether the parameter is present, even as null. */
    boolean isGiven(String name) {
        return given.members().containsKey(name);
    }

    /** Returns any JSON value, or null if it is absent or JSON null. */
    @Nullable
    public JsonNode any(String name) {
        JsonNode value = given.members().get(name);
        return value instanceof JsonNull ? null : value;
    }

    /** Returns any JSON value, including JSON null. */
    public JsonNode requiredAny(String name) {
        return required(name, given.members().get(name));
    }

    private <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw invalid(name, "missing");
        }
        return value;
    }

    private <T extends JsonNode> @Nullable T optional(String name, Class<T> type, String otherwise) {
        JsonNode value = any(name);
        if (value == null) {
            return null;
        }
        if (!type.isInstance(value)) {
            throw invalid(name, otherwise);
        }
        return type.cast(value);
    }

    public Params object(String name) {
        return new Params(required(name, optionalObject(name)));
    }

    @Nullable
    public JsonObject optionalObject(String name) {
        return optional(name, JsonObject.class, "not an object");
    }

    @Nullable
    public JsonArray optionalArray(String name) {
        return optional(name, JsonArray.class, "not an array");
    }

    @Nullable
    public String optionalText(String name) {
        JsonString text = optional(name, JsonString.class, "not a string");
        return text == null ? null : text.value();
    }

    public String text(String name) {
        return required(name, optionalText(name));
    }

    /** Returns a string that is not empty. */
    public String name(String name) {
        String value = text(name);
        if (value.isEmpty()) {
            throw invalid(name, "empty");
        }
        return value;
    }

    public List<String> texts(String name) {
        JsonArray array = optionalArray(name);
        if (array == null) {
            return List.of();
        }
        return array.items().stream()
                .map(item -> {
                    if (item instanceof JsonString string) {
                        return string.value();
                    }
                    throw invalid(name, "not an array of strings");
                })
                .toList();
    }

    Map<String, String> textsByName(String name) {
        Map<String, String> texts = new LinkedHashMap<>();
        object(name).given.members().forEach((key, value) -> {
            if (!(value instanceof JsonString string)) {
                throw invalid(name, "not an object of strings");
            }
            texts.put(key, string.value());
        });
        return texts;
    }

    public String uuid(String name) {
        return requireUuid(name, text(name));
    }

    @Nullable
    public String optionalUuid(String name) {
        String value = optionalText(name);
        return value == null ? null : requireUuid(name, value);
    }

    private String requireUuid(String name, String value) {
        if (!UUID.matcher(value).matches()) {
            throw invalid(name, "not a hyphenated UUID: " + shown(value));
        }
        return value.toLowerCase(Locale.ROOT);
    }

    /** Returns the page size {@code limit}, which is at least 1. */
    public int limit(int fallback, int max) {
        return (int) Math.max(1, whole("limit", fallback, max));
    }

    /** Returns a non-negative integer, or the fallback if it is absent. */
    public long whole(String name, long fallback, long max) {
        JsonNode node = any(name);
        if (node == null) {
            return fallback;
        }
        if (node instanceof JsonNumber number && number.isWhole()) {
            long value = Long.parseLong(number.text());
            if (value > max) {
                throw invalid(name, value + " is more than " + max);
            }
            return value;
        }
        throw invalid(name, "not a whole number from 0 to " + max);
    }

    /** Returns a required non-negative integer. */
    public long number(String name) {
        required(name, any(name));
        return whole(name, 0, Long.MAX_VALUE);
    }

    /** Returns a number as it was written, or null if it is absent. */
    @Nullable
    public JsonNumber optionalNumber(String name) {
        return optional(name, JsonNumber.class, "not a number");
    }

    /** Returns a number that is short enough to be written without an exponent. */
    public BigDecimal decimal(String name) {
        JsonNumber number = optionalNumber(name);
        if (number == null) {
            throw invalid(name, "missing");
        }
        String tooLong = "more than " + Limits.DECIMAL_DIGITS_MAX + " digits long; round it";
        try {
            BigDecimal value = new BigDecimal(number.text());
            if (value.precision() + Math.abs((long) value.scale()) > Limits.DECIMAL_DIGITS_MAX) {
                throw invalid(name, tooLong);
            }
            return value;
        } catch (NumberFormatException exponentOverflow) {
            throw invalid(name, tooLong);
        }
    }

    /** Returns a boolean, which defaults to false. */
    public boolean flag(String name) {
        JsonBoolean flag = optional(name, JsonBoolean.class, "neither true nor false");
        return flag != null && flag.value();
    }

    /** Returns one of the given strings. The parameter is required if there is no fallback. */
    public String word(String name, List<String> words, @Nullable String fallback) {
        String value = optionalText(name);
        if (value == null) {
            return required(name, fallback);
        }
        if (!words.contains(value)) {
            throw invalid(name, "not one of " + String.join(", ", words) + ": " + shown(value));
        }
        return value;
    }

    private static final int SHOWN_MAX = 64;

    private static String shown(String value) {
        return value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "...";
    }
}
