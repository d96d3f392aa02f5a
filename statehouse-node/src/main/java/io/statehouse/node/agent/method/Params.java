package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import io.statehouse.proto.text.Spelling;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parameters of a call by name. A missing or malformed one is refused with its name; null is the same as absent. */
public final class Params {
    private static final Pattern UUID =
            Pattern.compile("[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}");

    private final JsonObject given;

    private Params(JsonObject given) {
        this.given = given;
    }

    /**
     * The parameters of a call.
     *
     * @param names in the order in which an array gives them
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

    public boolean has(String name) {
        return any(name) != null;
    }

    /** Refuses a name that is not one of these: one that was misspelled would be passed over. */
    public void requireKnown(List<String> names) {
        for (String name : given.members().keySet()) {
            if (!names.contains(name)) {
                throw Refusals.invalid(
                        shown(name),
                        names.isEmpty()
                                ? "unknown; the method takes no parameters"
                                : "unknown; did you mean " + Spelling.nearest(shown(name), names.stream())
                                        + "? There are " + String.join(", ", names));
            }
        }
    }

    /** All that was given. */
    public JsonObject toNode() {
        return given;
    }

    /** Whether it was given at all, as null too. */
    boolean isGiven(String name) {
        return given.members().containsKey(name);
    }

    /** Any JSON; null = absent. */
    @Nullable
    public JsonNode any(String name) {
        JsonNode value = given.members().get(name);
        return value instanceof JsonNull ? null : value;
    }

    /** Any JSON, null too. */
    public JsonNode requiredAny(String name) {
        return required(name, given.members().get(name));
    }

    private static <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw Refusals.invalid(name, "missing");
        }
        return value;
    }

    private <T extends JsonNode> @Nullable T optional(String name, Class<T> type, String otherwise) {
        JsonNode value = any(name);
        if (value == null) {
            return null;
        }
        if (!type.isInstance(value)) {
            throw Refusals.invalid(name, otherwise);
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

    /** A text that is not empty. */
    public String name(String name) {
        String value = text(name);
        if (value.isEmpty()) {
            throw Refusals.invalid(name, "empty");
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
                    throw Refusals.invalid(name, "not an array of strings");
                })
                .toList();
    }

    public String uuid(String name) {
        return requireUuid(name, text(name));
    }

    @Nullable
    public String optionalUuid(String name) {
        String value = optionalText(name);
        return value == null ? null : requireUuid(name, value);
    }

    private static String requireUuid(String name, String value) {
        if (!UUID.matcher(value).matches()) {
            throw Refusals.invalid(name, "not a hyphenated UUID: " + shown(value));
        }
        return value.toLowerCase(Locale.ROOT);
    }

    /** How many milliseconds something lasts, by {@code ttl_ms}; a message says of what that is true. */
    public long ttl(Duration usual, Duration max, String what) {
        long ttl = whole("ttl_ms", usual.toMillis(), max.toMillis());
        if (ttl == 0) {
            throw Refusals.invalid("ttl_ms", "0; " + what + " for at least a millisecond");
        }
        return ttl;
    }

    /** The most items that an answer is to have, by {@code limit}; at least one. */
    public int limit(int usual, int max) {
        return (int) Math.max(1, whole("limit", usual, max));
    }

    /** A whole number; absent = the fallback. */
    public long whole(String name, long fallback, long max) {
        JsonNode node = any(name);
        if (node == null) {
            return fallback;
        }
        if (node instanceof JsonNumber number && number.isWhole()) {
            long value = Long.parseLong(number.text());
            if (value > max) {
                throw Refusals.invalid(name, value + " is more than " + max);
            }
            return value;
        }
        throw Refusals.invalid(name, "not a whole number from 0 to " + max);
    }

    /** A whole number that must be given. */
    public long number(String name) {
        required(name, any(name));
        return whole(name, 0, Long.MAX_VALUE);
    }

    /** Any number, as it was written; null = absent. */
    @Nullable
    public JsonNumber optionalNumber(String name) {
        return optional(name, JsonNumber.class, "not a number");
    }

    /** Absent = false. */
    public boolean flag(String name) {
        JsonBoolean flag = optional(name, JsonBoolean.class, "neither true nor false");
        return flag != null && flag.value();
    }

    /** One of some words; absent = the fallback, and without one it is missing. */
    public String word(String name, List<String> words, @Nullable String fallback) {
        String value = optionalText(name);
        if (value == null) {
            return required(name, fallback);
        }
        if (!words.contains(value)) {
            throw Refusals.invalid(name, "not one of " + String.join(", ", words) + ": " + shown(value));
        }
        return value;
    }

    private static final int SHOWN_MAX = 64;

    private static String shown(String value) {
        return value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "...";
    }
}
