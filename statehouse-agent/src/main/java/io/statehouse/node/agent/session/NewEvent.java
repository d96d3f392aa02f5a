package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.totals.CountedCall;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.EventContract.EventContent;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.TotalsBy;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event that is to be appended, and what it adds to the totals of its session.
 *
 * @param large the payload if it was uploaded as parts; {@code payload} is JSON null then
 */
record NewEvent(String type, JsonNode payload, @Nullable JsonBytes large, DocumentBuilder metadata) {
    static final String TIMESTAMP = "timestamp";

    static final String ERROR = "error";

    static final String ESTIMATED_CALLS = "estimated_calls";
    static final String ESTIMATED_USD = "estimated_usd";
    static final String UNPRICED_CALLS = "unpriced_calls";

    /** Types whose tokens and cost are counted. */
    private static final List<String> LLM = List.of("llm_request", "llm_response", CountedCall.DUPLICATE);

    static NewEvent of(EventContent content, int featureLevel) {
        Map<String, RawJson> given = content.metadata();
        DocumentBuilder metadata = given == null
                ? DocumentBuilder.empty()
                : EventMetadata.of(Params.of(ContractCodec.object(given), List.of()), featureLevel);
        return new NewEvent(content.type(), ContractCodec.node(content.payload()), LargePayloads.of(content), metadata);
    }

    /** Refuses a client's own score event that names a verified author, since it is displayed like one of {@code runs.score}. */
    void requireUnreservedAuthor(MethodCall call) {
        AccessPolicy policy = call.rights().policy();
        if (!policy.verifiesPersons() || !type.equals(ReviewContract.SCORE_EVENT)) {
            return;
        }
        if (large != null) {
            throw Refusals.invalid("payload", "too large for an event of type score; use another type");
        }
        if (payload instanceof JsonNode.JsonObject score
                && score.members().get("author") instanceof JsonNode.JsonString author) {
            policy.requireUnreserved(call.caller(), "payload.author", author.value());
        }
    }

    /** Returns the stored form. The number and the time are those of its commit. */
    DocumentBuilder toDoc() {
        DocumentBuilder stored = DocumentBuilder.empty()
                .with("type", type)
                .with("payload", payload)
                .with("metadata", metadata);
        return large == null ? stored : stored.with(LargePayloads.KEY, LargePayloads.keyName(large));
    }

    /** Like {@link #toDoc}, with the leading members of a large payload in its place. */
    DocumentBuilder withReadablePayload(SessionChange change) {
        return large == null
                ? toDoc()
                : toDoc().with("payload", LargePayloads.leadingMembers(change.call(), change.keys(), large));
    }

    NewEvent withoutMetadata() {
        return new NewEvent(type, payload, large, DocumentBuilder.empty());
    }

    /**
     * Returns a stored event as callers see it.
     *
     * @param large its payload if that has a key of its own
     */
    static EventInfo describe(
            DocumentBuilder stored, @Nullable JsonBytes large, String sessionId, long number, String time) {
        return new EventInfo(
                sessionId,
                number,
                stored.text("type"),
                ContractCodec.raw(large == null ? stored.node("payload") : LargePayloads.valueOrNotice(large)),
                time,
                ContractCodec.raw(stored.node("metadata")),
                large != null && large.isInParts() ? LargePayloads.parts(large) : null);
    }

    /** Returns the time of a stored event: that of its commit, unless it was imported with its own. */
    static String time(DocumentBuilder stored, long wallMillis) {
        return stored.has(TIMESTAMP) ? stored.text(TIMESTAMP) : DocumentBuilder.time(wallMillis);
    }

    /**
     * Returns the writes that accompany the append: the totals, the latest payload of the type, and a large payload.
     *
     * @param latest the value for {@link LatestPayloads}, or null to leave it unchanged
     */
    List<KeyOperation> companions(EventKeys keys, @Nullable JsonBytes latest) {
        JsonBytes amounts = JsonWriter.write(amounts());
        List<KeyOperation> operations = new ArrayList<>();
        operations.add(new KeyOperation.Edit(keys.totals(), KeyOperation.Change.ADD, amounts));
        addTo(TotalsBy.MODEL, metadata.text("model"), keys, amounts, operations);
        addTo(TotalsBy.TOOL, metadata.text("tool_name"), keys, amounts, operations);
        addTo(TotalsBy.WORKER, metadata.text("worker_id"), keys, amounts, operations);
        if (latest != null) {
            operations.add(new KeyOperation.Put(keys.latest(type), latest));
        }
        if (large != null) {
            operations.add(new KeyOperation.Put(keys.agent().key(LargePayloads.keyName(large)), large));
        }
        return operations;
    }

    private static void addTo(
            TotalsBy by, String name, EventKeys keys, JsonBytes amounts, List<KeyOperation> operations) {
        if (!name.isEmpty()) {
            operations.add(new KeyOperation.Edit(keys.totals(by, name), KeyOperation.Change.ADD, amounts));
        }
    }

    /** Returns whether a stored event is an error, other than that of a model call that a stop has aborted. */
    static boolean isFailure(DocumentBuilder stored) {
        return stored.text("type").equals(ERROR) && !stored.object("payload").flag(CountedCall.STOPPED);
    }

    private JsonNode amounts() {
        DocumentBuilder amounts = DocumentBuilder.empty().with("events", 1);
        if (LLM.contains(type) || isBilledFailure()) {
            amounts.with("tokens", usage());
        }
        if (type.equals("tool_called")) {
            amounts.with("tool_calls", 1);
        }
        if (isFailure(toDoc())) {
            amounts.with("errors", 1);
        }
        if (metadata.number("duration_ms") != 0) {
            amounts.with("duration_ms", metadata.number("duration_ms"));
        }
        return amounts.with("types", DocumentBuilder.empty().with(type, 1)).toNode();
    }

    private boolean isBilledFailure() {
        return type.equals(ERROR)
                && (metadata.has("cost_usd")
                        || metadata.has("tokens_in")
                        || !costBasis().isEmpty())
                && payload instanceof JsonNode.JsonObject
                && DocumentBuilder.of(payload).text("key").startsWith(RunContract.MODEL_CALL_PREFIX);
    }

    private String costBasis() {
        return metadata.object("extra").text(RunContract.COST_BASIS);
    }

    private DocumentBuilder usage() {
        DocumentBuilder usage = DocumentBuilder.empty()
                .with("in", metadata.number("tokens_in"))
                .with("out", metadata.number("tokens_out"))
                .with("cost_usd", metadata.has("cost_usd") ? metadata.node("cost_usd") : new JsonNumber("0"));
        return switch (costBasis()) {
            case "estimated" -> usage.with(ESTIMATED_CALLS, 1).with(ESTIMATED_USD, usage.node("cost_usd"));
            case "unknown" -> usage.with(UNPRICED_CALLS, 1);
            default -> usage;
        };
    }
}
