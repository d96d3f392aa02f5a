package io.statehouse.node.timeline;

import io.statehouse.node.limit.JsonGuard;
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

/** What a merge gives the parent for values of the agent layer that would not mean the same there. */
final class LayerValues {
    private static final String TIMESTAMP = "timestamp";
    private static final String VERSION = "version";
    private static final Pattern WHOLE = Pattern.compile("\\d{1,18}");

    private LayerValues() {}

    /** An event that keeps the time at which it was appended. */
    static JsonBytes timed(StoredEntry event, JsonBytes value) {
        JsonNode time = new JsonString(Instant.ofEpochMilli(event.wallMillis()).toString());
        return JsonGuard.stored(value) instanceof JsonObject object
                        && !object.members().containsKey(TIMESTAMP)
                ? with(object, TIMESTAMP, time)
                : value;
    }

    /** What was added to a sum on the timeline; null when the values are no sums. */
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

    /** A document whose version is above that of the parent's, because versions only grow. */
    static JsonBytes counted(JsonBytes value, @Nullable JsonBytes parents) {
        long least = parents == null ? 0 : version(parents) + 1;
        return version(value) < least && JsonGuard.stored(value) instanceof JsonObject object
                ? with(object, VERSION, new JsonNumber(Long.toString(least)))
                : value;
    }

    /** Whether two documents say the same, whatever their versions are. */
    static boolean isSameDocument(JsonBytes one, JsonBytes other) {
        return !one.isInParts()
                && !other.isInParts()
                && JsonGuard.stored(one) instanceof JsonObject object
                && with(object, VERSION, new JsonNumber(Long.toString(version(other))))
                        .equals(other);
    }

    /** Who holds a lease; empty when it does not say so. */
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
