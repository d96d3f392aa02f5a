package io.statehouse.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.ValueParts;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Replaces large payloads of session events by their parts in requests, and the parts by the payloads in responses. */
final class SessionPayloads {
    /** An event, including the fields that the node adds, must fit in a value of 1 MiB. */
    private static final int INLINE_BYTES_MAX = (1 << 20) - 64;

    private static final String PAYLOAD = "payload";
    private static final String PAYLOAD_PARTS = "payload_parts";
    private static final String DATA_PARTS = "data_parts";
    private static final Set<String> WRITES =
            Set.of(EventContract.APPEND.name(), EventContract.IMPORT.name(), RunContract.RECORD.name());
    private static final Set<String> READS = Set.of(EventContract.READ.name(), EventContract.STATE.name());

    private SessionPayloads() {}

    /** Returns the request with references in place of large payloads, and adds their parts to {@code parts}. */
    static AgentRequest referring(AgentRequest request, Set<PutPartRequest> parts) {
        if (request.getParams().size() <= INLINE_BYTES_MAX) {
            return request;
        }
        JsonObject params =
                JsonParser.parseString(request.getParams().toStringUtf8()).getAsJsonObject();
        // Several methods record a run's events through their parameter "record".
        JsonObject holder = params.get("record") instanceof JsonObject record ? record : params;
        if (!params.has("record") && !WRITES.contains(request.getMethod())) {
            return request;
        }
        for (JsonObject event : events(holder)) {
            if (event.has(PAYLOAD) && utf8(event).size() > INLINE_BYTES_MAX) {
                ByteString payload = utf8(event.remove(PAYLOAD));
                event.add(PAYLOAD_PARTS, reference(LargeValues.cut(payload, request.getNamespace(), parts)));
            }
        }
        return request.toBuilder().setParams(utf8(params)).build();
    }

    /** Returns the response to an append with the payload that was sent, which needs no fetch. */
    static Json withPayload(Json response, Map<String, ?> params) {
        if (!(JsonParser.parseString(response.text()) instanceof JsonObject event)) {
            return response;
        }
        event.remove(PAYLOAD_PARTS);
        event.add(PAYLOAD, JsonParser.parseString(Json.of(params.get(PAYLOAD)).text()));
        return Json.ofTrusted(JsonWriting.text(event));
    }

    /** Returns whether the method's response may contain references to parts in place of payloads. */
    static boolean mayRefer(String method) {
        return READS.contains(method);
    }

    /** Fetches the payloads that a response refers to by parts, and returns the response with them inlined. */
    static CompletableFuture<Json> resolved(Json response, CallSender caller) {
        String text = response.text();
        if (!text.contains(PAYLOAD_PARTS) && !text.contains(DATA_PARTS)) {
            return CompletableFuture.completedFuture(response);
        }
        JsonObject whole = JsonParser.parseString(text).getAsJsonObject();
        CompletableFuture<?> fetched = CompletableFuture.allOf();
        for (JsonObject event : events(whole)) {
            if (event.remove(PAYLOAD_PARTS) instanceof JsonObject reference) {
                fetched = fetched.thenCompose(before -> fetch(caller, reference, event, PAYLOAD));
            }
        }
        if (whole.remove(DATA_PARTS) instanceof JsonObject byType) {
            for (String type : byType.keySet()) {
                fetched = fetched.thenCompose(
                        before -> fetch(caller, byType.getAsJsonObject(type), whole.getAsJsonObject("data"), type));
            }
        }
        return fetched.thenApply(all -> Json.ofTrusted(JsonWriting.text(whole)));
    }

    /** Returns the events of a page or an import, or else the object itself. */
    private static List<JsonObject> events(JsonObject object) {
        JsonElement list = object.get("events");
        if (list == null || !list.isJsonArray()) {
            return List.of(object);
        }
        List<JsonObject> events = new ArrayList<>();
        for (JsonElement event : list.getAsJsonArray()) {
            if (event.isJsonObject()) {
                events.add(event.getAsJsonObject());
            }
        }
        return Collections.unmodifiableList(events);
    }

    private static CompletableFuture<Void> fetch(
            CallSender caller, JsonObject reference, JsonObject target, String name) {
        ValueParts.Builder parts =
                ValueParts.newBuilder().setBytes(reference.get("bytes").getAsLong());
        for (JsonElement hash : reference.getAsJsonArray("sha256")) {
            parts.addSha256(ByteString.copyFrom(Base64.getDecoder().decode(hash.getAsString())));
        }
        return new LargeValues(caller)
                .text(caller.options().namespace(), parts.build())
                .thenAccept(text -> target.add(name, JsonParser.parseString(text)));
    }

    private static JsonElement reference(ValueParts parts) {
        List<String> hashes = parts.getSha256List().stream()
                .map(hash -> Base64.getEncoder().encodeToString(hash.toByteArray()))
                .toList();
        return JsonParser.parseString(
                Json.of(Map.of("bytes", parts.getBytes(), "sha256", hashes)).text());
    }

    private static ByteString utf8(JsonElement value) {
        return ByteString.copyFromUtf8(JsonWriting.text(value));
    }
}
