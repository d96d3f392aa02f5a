package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parts of a recorded message that identify calls.
 *
 * @param role empty if only the digest is known
 * @param results the {@link #fingerprint} of each tool result, by call id
 */
record RecordedMessage(String digest, String role, List<Call> calls, Map<String, String> results) {
    private static final int DIGEST_BYTES = 12;
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u000[8c]|.)");

    /** A call as a model planned it, with the digest of its masked arguments. */
    record Call(String id, String tool, String arguments) {
        boolean isLike(Call other) {
            return tool.equals(other.tool) && arguments.equals(other.arguments);
        }
    }

    static RecordedMessage unknown(String digest) {
        return new RecordedMessage(digest, "", List.of(), Map.of());
    }

    static RecordedMessage of(JsonNode message) {
        List<Call> calls = new ArrayList<>();
        Map<String, String> results = new HashMap<>();
        for (JsonNode item : members(message).items("parts")) {
            DocumentBuilder part = members(item);
            if (part.text("type").equals("tool_call")) {
                calls.add(new Call(part.text("id"), part.text("name"), digest(part.node("arguments"))));
            } else if (part.text("type").equals("tool_call_response")) {
                results.put(part.text("id"), fingerprint(part.node("response")));
            }
        }
        return new RecordedMessage(digest(message), members(message).text("role"), calls, results);
    }

    private static DocumentBuilder members(JsonNode value) {
        return value instanceof JsonNode.JsonObject ? DocumentBuilder.of(value) : DocumentBuilder.empty();
    }

    boolean isFromUser() {
        return role.equals("user") && results.isEmpty();
    }

    /** Hashes a result's letters and digits, which stay the same when a framework turns it into text. */
    static String fingerprint(JsonNode result) {
        var kept = new StringBuilder();
        String text = result instanceof JsonNode.JsonString string ? string.value() : JsonWriter.text(result);
        text.codePoints().filter(Character::isLetterOrDigit).forEach(kept::appendCodePoint);
        return IdempotencyKey.hash(kept.toString());
    }

    /** Returns the digest by which the clients name a value: that of its RFC 8785 form, with integers kept whole. */
    static String digest(JsonNode value) {
        return IdempotencyKey.hash(canonical(value)).substring(0, 2 * DIGEST_BYTES);
    }

    private static String canonical(JsonNode value) {
        return switch (value) {
            case JsonNode.JsonObject object ->
                new TreeMap<>(object.members())
                        .entrySet().stream()
                                .map(member -> quoted(member.getKey()) + ":" + canonical(member.getValue()))
                                .collect(Collectors.joining(",", "{", "}"));
            case JsonNode.JsonArray array ->
                array.items().stream().map(RecordedMessage::canonical).collect(Collectors.joining(",", "[", "]"));
            case JsonNode.JsonString string -> quoted(string.value());
            case JsonNode.JsonNumber number -> number(number.text());
            default -> JsonWriter.text(value);
        };
    }

    private static String quoted(String text) {
        String json = JsonWriter.text(DocumentBuilder.string(text));
        return text.indexOf('\b') < 0 && text.indexOf('\f') < 0
                ? json
                : ESCAPE.matcher(json).replaceAll(escape -> switch (escape.group(1)) {
                    case "u0008" -> "\\\\b";
                    case "u000c" -> "\\\\f";
                    default -> "$0";
                });
    }

    private static String number(String text) {
        double size = Math.abs(Double.parseDouble(text));
        if (size == 0 || Double.isInfinite(size) || text.chars().noneMatch(symbol -> ".eE".indexOf(symbol) >= 0)) {
            return size == 0 ? "0" : text;
        }
        BigDecimal shortest = BigDecimal.valueOf(Double.parseDouble(text)).stripTrailingZeros();
        return size >= 1e-6 && size < 1e21
                ? shortest.toPlainString()
                : shortest.toString().replace('E', 'e');
    }
}
