package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The keys {@code latest/TYPE}, from which {@code events.state} gets the latest payload of each event type.
 *
 * <p>Such a key holds a small payload itself. For a larger one it holds {@code {"@event": HASH}}, so that the payload is
 * stored once. An append does not know its sequence number, so the event is found by the commit that wrote the key.
 */
final class LatestPayloads {
    private static final int COPIED_BYTES_MAX = 1_024;
    private static final String POINTER = "@event";
    private static final int HASH_DIGITS = 32;

    private LatestPayloads() {}

    static boolean mayPoint(int featureLevel) {
        return featureLevel >= FeatureLevel.PAYLOAD_POINTERS;
    }

    /** Returns the value of an event's key. A payload in parts needs no pointer, because parts are stored once. */
    static JsonBytes value(NewEvent event, boolean mayPoint) {
        if (event.large() != null) {
            return event.large();
        }
        JsonBytes payload = JsonWriter.write(event.payload());
        return mayPoint && payload.length() > COPIED_BYTES_MAX ? pointer(payload) : payload;
    }

    private static JsonBytes pointer(JsonBytes payload) {
        return DocumentBuilder.empty()
                .with(POINTER, HexFormat.of().formatHex(payload.sha256(), 0, HASH_DIGITS / 2))
                .toJson();
    }

    /** Returns the latest payload of each type, by type. */
    static Map<String, JsonBytes> all(StateView view, EventKeys keys) {
        Map<String, JsonBytes> payloads = new LinkedHashMap<>();
        long bytes = 0;
        for (var latest : EventReads.named(view, keys, LayerKeys.LATEST).entrySet()) {
            JsonBytes payload = resolve(view, keys, latest.getKey(), latest.getValue());
            bytes += payload.isInParts() ? 0 : payload.length();
            if (bytes > EventReads.RESULT_BYTES_MAX) {
                throw Refusals.limitExceeded("answerBytesMax", EventReads.RESULT_BYTES_MAX, bytes);
            }
            payloads.put(latest.getKey(), payload);
        }
        return payloads;
    }

    /**
     * The event is normally the last one of the key's commit, where the search starts. After a merge or an import it may
     * be elsewhere. A user's payload that only looks like a pointer matches its own event.
     */
    private static JsonBytes resolve(StateView view, EventKeys keys, String type, StoredEntry latest) {
        JsonBytes value = Objects.requireNonNull(latest.value());
        if (value.isInParts() || !isPointer(value)) {
            return value;
        }
        long length = Keys.version(view, keys.events());
        long start = lastCommittedBy(view, keys, latest.commitTs(), length);
        for (long step = 0; step < length; step++) {
            long number = Math.floorMod(start - 1 - step, length) + 1;
            DocumentBuilder event = Keys.document(view, KeyOperation.Append.item(keys.events(), number));
            if (event != null && event.text("type").equals(type)) {
                JsonBytes payload = JsonWriter.write(event.node("payload"));
                if (payload.equals(value) || pointer(payload).equals(value)) {
                    return payload;
                }
            }
        }
        return value;
    }

    private static boolean isPointer(JsonBytes value) {
        return value.length() == "{\"\":\"\"}".length() + POINTER.length() + HASH_DIGITS
                && value.toString().startsWith("{\"" + POINTER + "\"");
    }

    /** Returns the number of the last event that was written at or before a commit, by binary search. */
    static long lastCommittedBy(StateView view, EventKeys keys, CommitTs commit, long length) {
        long low = 0;
        long high = length;
        while (low < high) {
            long middle = (low + high + 1) / 2;
            StoredEntry item = view.find(KeyOperation.Append.item(keys.events(), middle));
            if (item != null && item.commitTs().isAfter(commit)) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }
}
