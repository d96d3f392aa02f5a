package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.Params;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event that is to be appended, and what it adds to the totals of its session.
 *
 * @param large the payload if it was uploaded as parts; {@code payload} is JSON null then
 */
record NewEvent(String type, JsonNode payload, @Nullable JsonBytes large, DocumentBuilder metadata) {
    static final String TIMESTAMP = "timestamp";

    /** Types whose tokens and cost are counted. */
    private static final List<String> LLM = List.of("llm_request", "llm_response");

    static NewEvent of(Params params, int featureLevel) {
        DocumentBuilder metadata = params.has("metadata")
                ? EventMetadata.of(params.object("metadata"), featureLevel)
                : DocumentBuilder.empty();
        JsonNode payload = params.any("payload");
        return new NewEvent(
                params.name("type"),
                payload == null ? DocumentBuilder.NULL : payload,
                LargePayloads.of(params),
                metadata);
    }

    /** As it is kept: its number and its time are those of its commit. */
    DocumentBuilder toDoc() {
        DocumentBuilder kept = DocumentBuilder.empty()
                .with("type", type)
                .with("payload", payload)
                .with("metadata", metadata);
        return large == null ? kept : kept.with(LargePayloads.KEY, LargePayloads.keyName(large));
    }

    /**
     * Returns a stored event as callers see it.
     *
     * @param large its payload if that has a key of its own
     */
    static JsonNode shown(DocumentBuilder kept, @Nullable JsonBytes large, String sessionId, long number, String time) {
        DocumentBuilder event = DocumentBuilder.empty()
                .with("session_id", sessionId)
                .with("sequence_number", number)
                .with("type", kept.text("type"))
                .with("payload", large == null ? kept.node("payload") : LargePayloads.shown(large))
                .with(TIMESTAMP, time)
                .with("metadata", kept.node("metadata"));
        if (large != null && large.isInParts()) {
            event.with(LargePayloads.PARTS, LargePayloads.parts(large));
        }
        return event.toNode();
    }

    /** When a kept event was: its commit, unless it was imported with a time of its own. */
    static String time(DocumentBuilder kept, long wallMillis) {
        return kept.has(TIMESTAMP) ? kept.text(TIMESTAMP) : DocumentBuilder.time(wallMillis);
    }

    /** Returns a time of an import in UTC. One that is written in that form already stays as it is. */
    static String time(Params given, String name) {
        String text = given.text(name);
        // RFC 3339 allows a space, which Python and PostgreSQL write.
        String time = text.replace(' ', 'T');
        Field.millis(name, time);
        return text.equals(time) && time.endsWith("Z")
                ? time
                : Instant.parse(time).toString();
    }

    /** Returns the writes beside the append: the totals, the latest payload of its type, and a large payload. */
    List<KeyOperation> totals(EventKeys keys) {
        JsonBytes amounts = JsonWriter.write(amounts());
        List<KeyOperation> operations = new ArrayList<>();
        operations.add(new KeyOperation.Edit(keys.totals(), KeyOperation.Change.ADD, amounts));
        by("model", metadata.text("model"), keys, amounts, operations);
        by("tool", metadata.text("tool_name"), keys, amounts, operations);
        by("worker", metadata.text("worker_id"), keys, amounts, operations);
        operations.add(new KeyOperation.Put(keys.latest(type), large == null ? JsonWriter.write(payload) : large));
        if (large != null) {
            operations.add(new KeyOperation.Put(keys.agent().key(LargePayloads.keyName(large)), large));
        }
        return operations;
    }

    private static void by(String what, String name, EventKeys keys, JsonBytes amounts, List<KeyOperation> operations) {
        if (!name.isEmpty()) {
            operations.add(new KeyOperation.Edit(keys.totals(what, name), KeyOperation.Change.ADD, amounts));
        }
    }

    private JsonNode amounts() {
        DocumentBuilder amounts = DocumentBuilder.empty().with("events", 1);
        if (LLM.contains(type)) {
            JsonNode cost = metadata.has("cost_usd") ? metadata.node("cost_usd") : new JsonNumber("0");
            amounts.with(
                    "tokens",
                    DocumentBuilder.empty()
                            .with("in", metadata.number("tokens_in"))
                            .with("out", metadata.number("tokens_out"))
                            .with("cost_usd", cost));
        }
        if (type.equals("tool_called")) {
            amounts.with("tool_calls", 1);
        }
        if (type.equals("error")) {
            amounts.with("errors", 1);
        }
        if (metadata.number("duration_ms") != 0) {
            amounts.with("duration_ms", metadata.number("duration_ms"));
        }
        return amounts.with("types", DocumentBuilder.empty().with(type, 1)).toNode();
    }
}
