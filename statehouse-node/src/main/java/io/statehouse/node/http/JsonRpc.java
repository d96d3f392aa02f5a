package io.statehouse.node.http;

import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.failure.FaultLog;
import io.statehouse.proto.text.TextInput;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes a JSON-RPC 2.0 request or batch and returns the response text. */
record JsonRpc(AgentEngine engine, Place place, int depthMax) {
    static final int BATCH_MAX = 100;

    private static final Logger LOG = LoggerFactory.getLogger(JsonRpc.class);
    /** Once the responses of a batch are this long, its remaining requests are not run. */
    static final int RESPONSES_CHARS_MAX = 8 << 20;

    /** The body is not JSON, has a duplicate member, or nests deeper than 200 (HTTP 400). */
    private static final int PARSE_ERROR = -32700;
    /** Invalid request, empty batch, or batch of more than 100. */
    private static final int INVALID_REQUEST = -32600;
    /** Unknown method; {@code data} suggests the closest name. */
    private static final int METHOD_NOT_FOUND = -32601;
    /** The parameter named in {@code data} is missing, malformed or too large. */
    private static final int INVALID_PARAMS = -32602;
    /** Any other error. If the outcome is unknown, the message includes the transaction id. */
    private static final int APPLICATION_ERROR = -32603;

    /**
     * The namespace and timeline that the requests address.
     *
     * @param timeline the timeline's name; empty for main
     */
    record Place(String namespace, String timeline) {}

    /** The response to send. The text is null if there is none, as for a notification. */
    record Reply(boolean isReadable, @Nullable String text) {}

    /**
     * Executes the request or batch in the body.
     *
     * @param callers authenticates the caller, given whether the request may write, or throws
     */
    Reply respond(byte[] body, Function<Boolean, CallContext> callers) {
        JsonNode parsed;
        try {
            parsed = JsonParser.parse(TextInput.utf8(body), depthMax);
        } catch (JsonSyntaxException e) {
            return new Reply(false, JsonWriter.text(error(new JsonNull(), PARSE_ERROR, "Parse error", e.getMessage())));
        }
        if (!(parsed instanceof JsonArray batch)) {
            JsonNode response = one(parsed, callers, 0);
            return new Reply(true, response == null ? null : JsonWriter.text(response));
        }
        if (batch.items().isEmpty() || batch.items().size() > BATCH_MAX) {
            String why = "a batch must have 1 to " + BATCH_MAX + " requests, not "
                    + batch.items().size();
            return new Reply(true, JsonWriter.text(error(new JsonNull(), INVALID_REQUEST, "Invalid Request", why)));
        }
        // Serialize each response immediately: a parsed value takes many times the memory of its text.
        var responses = new StringBuilder();
        for (JsonNode request : batch.items()) {
            JsonNode response = one(request, callers, responses.length());
            if (response != null) {
                responses.append(responses.isEmpty() ? '[' : ',').append(JsonWriter.text(response));
            }
        }
        return new Reply(
                true, responses.isEmpty() ? null : responses.append(']').toString());
    }

    /**
     * Executes one request and returns its response, or null for a notification.
     *
     * @param charsSoFar total length of the batch's earlier responses
     */
    private @Nullable JsonNode one(JsonNode request, Function<Boolean, CallContext> callers, int charsSoFar) {
        if (!(request instanceof JsonObject object)) {
            return error(new JsonNull(), INVALID_REQUEST, "Invalid Request", "a request must be an object");
        }
        JsonNode id = object.members().getOrDefault("id", new JsonNull());
        if (!(id instanceof JsonString || id instanceof JsonNumber || id instanceof JsonNull)) {
            return error(
                    new JsonNull(), INVALID_REQUEST, "Invalid Request", "an id must be a string, a number or null");
        }
        if (!(object.members().get("jsonrpc") instanceof JsonString version)
                || !version.value().equals("2.0")) {
            return error(id, INVALID_REQUEST, "Invalid Request", "jsonrpc is not \"2.0\"");
        }
        if (!(object.members().get("method") instanceof JsonString method)) {
            return error(id, INVALID_REQUEST, "Invalid Request", "method is not a string");
        }
        JsonNode params = object.members().getOrDefault("params", new JsonNull());
        // A skipped request changes nothing and can be resent in another batch.
        JsonNode response = charsSoFar > RESPONSES_CHARS_MAX
                ? error(id, Refusals.limitExceeded("answersCharsMax", RESPONSES_CHARS_MAX, charsSoFar))
                : run(id, method.value(), params, callers);
        return object.members().containsKey("id") ? response : null;
    }

    private JsonNode run(JsonNode id, String method, JsonNode params, Function<Boolean, CallContext> callers) {
        if (!engine.knows(method)) {
            return error(id, METHOD_NOT_FOUND, "Method not found", engine.whyUnknown(method));
        }
        boolean mayWrite = engine.isWrite(method);
        try {
            CallContext caller = callers.apply(mayWrite);
            TimelineId timeline = engine.timeline(caller, place.namespace(), place.timeline());
            var call = new AgentEngine.Call(timeline, place.namespace(), method, engine.newTxnId(), params);
            JsonNode result = engine.run(caller, call, mayWrite);
            return respond(id).with("result", result).toNode();
        } catch (RuntimeException | Error e) {
            // Also catch Errors, such as one that a reducer throws, or the caller would never get a response.
            return error(id, Failures.of(e));
        }
    }

    private static JsonNode error(JsonNode id, ServiceException why) {
        if (why.kind() == ErrorKind.INTERNAL_ERROR || why.kind() == ErrorKind.STORAGE_ERROR) {
            FaultLog.ofProcess().write(LOG, "a JSON-RPC call failed", why.getCause() == null ? why : why.getCause());
        }
        boolean isOfParams = why.kind() == ErrorKind.INVALID_REQUEST || why.kind() == ErrorKind.LIMIT_EXCEEDED;
        return isOfParams
                ? error(id, INVALID_PARAMS, "Invalid params", why.text())
                : error(id, APPLICATION_ERROR, why.text(), null);
    }

    private static JsonNode error(JsonNode id, int code, String message, @Nullable String data) {
        DocumentBuilder error = DocumentBuilder.empty().with("code", code).with("message", message);
        return respond(id)
                .with("error", (data == null ? error : error.with("data", data)).toNode())
                .toNode();
    }

    private static DocumentBuilder respond(JsonNode id) {
        return DocumentBuilder.empty().with("jsonrpc", "2.0").with("id", id);
    }
}
