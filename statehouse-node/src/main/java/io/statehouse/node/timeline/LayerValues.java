package io.statehouse.node.timeline;

import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.json.JsonAddition;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adapts agent-layer values whose meaning would change if a merge copied them to the parent unmodified. */
final class LayerValues {
    private static final String TIMESTAMP = "timestamp";
    private static final String VERSION = "version";
    private static final Pattern WHOLE = Pattern.compile("\\d{1,18}");

    private LayerValues() {}

    /** Returns the event with its original append time as its timestamp, unless it already has one. */
    static JsonBytes timed(StoredEntry event, JsonBytes value) {
        JsonNode time = new JsonString(Instant.ofEpochMilli(event.wallMillis()).toString());
        return JsonGuard.stored(value) instanceof JsonObject object
                        && !object.members().containsKey(TIMESTAMP)
                ? with(object, TIMESTAMP, time)
                : value;
    }

    /** Returns the amount added to a total on the timeline, or null if the values cannot be subtracted. */
    static @Nullable JsonBytes added(@Nullable JsonBytes before, JsonBytes now) {
        try {
            JsonNode amounts = before == null
                    ? JsonGuard.stored(now)
                    : JsonAddition.subtract(JsonGuard.stored(now), JsonGuard.stored(before), Limits.DECIMAL_DIGITS_MAX);
            return JsonWriter.write(amounts);
        } catch (JsonPatchException e) {
            return null;
        }
    }

    /** Returns the document with a version above the parent's, because versions must only increase. */
    static JsonBytes counted(JsonBytes value, @Nullable JsonBytes parents) {
        long least = parents == null ? 0 : version(parents) + 1;
        return version(value) < least && JsonGuard.stored(value) instanceof JsonObject object
                ? with(object, VERSION, new JsonNumber(Long.toString(least)))
                : value;
    }

    /** Returns whether two documents are equal except for their versions. */
    static boolean isSameDocument(JsonBytes one, JsonBytes other) {
        return !one.isInParts()
                && !other.isInParts()
                && JsonGuard.stored(one) instanceof JsonObject object
                && with(object, VERSION, new JsonNumber(Long.toString(version(other))))
                        .equals(other);
    }

    /** Returns the holder of a lease, or an empty string if it names none. */
    static String holder(JsonBytes lease) {
        return JsonGuard.stored(lease) instanceof JsonObject object
                        && object.members().get("holder") instanceof JsonString name
                ? name.value()
                : "";
    }

    private static long version(JsonBytes document) {
        return JsonGuard.stored(document) instanceof JsonObject object
                        && object.members().get(VERSION) instanceof JsonNumber version
                        && WHOLE.matcher(version.text()).matches()
                ? Long.parseLong(version.text())
                : 0;
    }

    private static JsonBytes with(JsonObject object, String name, JsonNode value) {
        Map<String, JsonNode> members = new LinkedHashMap<>(object.members());
        members.put(name, value);
        return JsonWriter.write(new JsonObject(members));
    }
}
