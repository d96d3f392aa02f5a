package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.EventContract.EventContent;
import io.statehouse.proto.agent.EventContract.PayloadParts;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Event payloads that are too large for a request.
 *
 * <p>The client uploads such a payload as parts and names them in {@code payload_parts}. It is stored under a key of its own, which
 * the event refers to, so the event stays small. Responses carry the parts, and in place of the payload a notice for callers that do
 * not fetch them.
 */
final class LargePayloads {
    private static final String PARTS = "payload_parts";

    /** The field of a stored event that names the key of its payload. */
    static final String KEY = "payload_key";

    private static final int LEADING_BYTES_MAX = 8 << 10;
    private static final int PARSED_BYTES_MAX = 8 << 20;
    private static final String STRING = "\"(?:[^\"\\\\]++|\\\\.)*+\"";

    /** Matches the start of an object, up to its first member that is nested or incomplete. */
    private static final Pattern LEADING_MEMBERS =
            Pattern.compile("\\s*\\{(?:\\s*" + STRING + "\\s*:\\s*(?:" + STRING + "|[\\w.+-]++)\\s*,)++");

    private LargePayloads() {}

    /** Returns the payload that an event's parameters name by its parts; null when they name none. */
    static @Nullable JsonBytes of(EventContent event) {
        PayloadParts parts = event.payloadParts();
        if (parts == null) {
            return null;
        }
        if (event.payload() != null) {
            throw Refusals.invalid(PARTS, "set together with payload");
        }
        return JsonBytes.of(new LargeValue(
                parts.bytes(), parts.sha256().stream().map(LargePayloads::part).toList()));
    }

    /** Refuses a payload in parts while a member of an earlier release could return the event, which it would do without the payload. */
    static void requireSupported(NewEvent event, int featureLevel) {
        if (event.large() != null && featureLevel < FeatureLevel.LARGE_PAYLOADS) {
            throw Refusals.invalid(
                    "feature_level",
                    "a payload above 1 MiB needs feature level " + FeatureLevel.LARGE_PAYLOADS
                            + ", and the cluster uses " + featureLevel + "; upgrade all members");
        }
    }

    /** Returns the name of the key that holds a payload. It depends on the content alone, so a merge needs no renaming. */
    static String keyName(JsonBytes payload) {
        return LayerKeys.PAYLOAD + HexFormat.of().formatHex(payload.sha256());
    }

    /** Returns the payload that a stored event keeps under its own key; null when the event holds it itself. */
    static @Nullable JsonBytes find(StateView view, EventKeys keys, DocumentBuilder event) {
        if (!event.has(KEY)) {
            return null;
        }
        StoredEntry entry = view.find(keys.agent().key(event.text(KEY)));
        if (entry == null || entry.value() == null) {
            throw MethodCall.ruleBroken("key " + event.text(KEY) + " of "
                    + keys.agent().id() + " holds the payload of an event, and was deleted");
        }
        return entry.value();
    }

    /** Returns the first members of an uploaded payload, where clients write the key, the agent and the run. */
    static DocumentBuilder leadingMembers(MethodCall call, EventKeys keys, JsonBytes payload) {
        try {
            String start = new String(call.start(keys.events(), payload, LEADING_BYTES_MAX), StandardCharsets.UTF_8);
            Matcher members = LEADING_MEMBERS.matcher(start);
            String object = members.lookingAt() ? start.substring(0, members.end() - 1) + "}" : "{}";
            return DocumentBuilder.parse(JsonBytes.ofTrusted(object.getBytes(StandardCharsets.UTF_8)));
        } catch (RuntimeException missingOrMalformed) {
            // The commit reports that, with the error on which a client uploads the parts again.
            return DocumentBuilder.empty();
        }
    }

    /** Returns the members of a stored payload, or only the first ones if it is too large to parse in a decision. */
    static DocumentBuilder members(SessionChange change, JsonBytes payload) {
        DocumentBuilder leading = leadingMembers(change.call(), change.keys(), payload);
        return payload.size() > PARSED_BYTES_MAX || !leading.has("key")
                ? leading
                : DocumentBuilder.parse(
                        JsonBytes.ofTrusted(change.call().start(change.keys().events(), payload, PARSED_BYTES_MAX)));
    }

    /** Returns a stored value for a response: itself, or a notice if it is in parts. */
    static JsonNode valueOrNotice(JsonBytes value) {
        if (!value.isInParts()) {
            return DocumentBuilder.node(value);
        }
        String notice = "this payload has " + value.size()
                + " bytes and is stored in parts; read it with a client of version 0.2 or later, or with GetPart";
        return DocumentBuilder.empty().with("statehouse.error", notice).toNode();
    }

    /** Returns the size and the hashes by which a client fetches a value in parts. */
    static PayloadParts parts(JsonBytes value) {
        List<String> hashes = value.parts().parts().stream()
                .map(part -> Base64.getEncoder().encodeToString(part.toHash()))
                .toList();
        return new PayloadParts(value.size(), hashes);
    }

    private static PartId part(String base64) {
        byte[] hash;
        try {
            hash = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw Refusals.invalid(PARTS, "a sha256 is not base64");
        }
        if (hash.length != Sha256.BYTES) {
            throw Refusals.invalid(PARTS, "a sha256 has " + hash.length + " bytes instead of " + Sha256.BYTES);
        }
        return PartId.ofHash(hash);
    }
}
