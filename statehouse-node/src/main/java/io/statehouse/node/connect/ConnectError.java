package io.statehouse.node.connect;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/** The error of a failed call, in the Connect protocol's format. */
record ConnectError(Status.Code code, String message, List<Any> details, boolean isTooLarge) {
    static final Metadata.Key<com.google.rpc.Status> DETAILS = Metadata.Key.of(
            "grpc-status-details-bin", ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));

    /** Formats the human-readable debug field. Clients decode the binary value instead. */
    private static final JsonForm DEBUG = new JsonForm(false, 1, JsonFormat.TypeRegistry.getEmptyTypeRegistry());

    static ConnectError of(Status status, Metadata trailers) {
        com.google.rpc.Status more = trailers.get(DETAILS);
        String description = status.getDescription();
        return new ConnectError(
                status.getCode(),
                description == null ? "" : description,
                more == null ? List.of() : more.getDetailsList(),
                status.getCause() instanceof RequestTooLarge);
    }

    int httpStatus() {
        return switch (code) {
            case OK -> 200;
            case CANCELLED -> 499;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            // 429 would make proxies and HTTP libraries retry a request that can never succeed.
            case RESOURCE_EXHAUSTED -> isTooLarge ? 413 : 429;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }

    /** Returns the error as one line of JSON, for use as the whole response body. */
    byte[] line() {
        return (json() + "\n").getBytes(StandardCharsets.UTF_8);
    }

    String json() {
        return JsonWriter.text(node());
    }

    JsonNode node() {
        DocumentBuilder error = DocumentBuilder.empty()
                .with(
                        "code",
                        code == Status.Code.CANCELLED ? "canceled" : code.name().toLowerCase(Locale.ROOT));
        if (!message.isEmpty()) {
            error.with("message", message);
        }
        if (!details.isEmpty()) {
            error.with(
                    "details",
                    DocumentBuilder.list(
                            details.stream().map(ConnectError::node).toList()));
        }
        return error.toNode();
    }

    private static JsonNode node(Any detail) {
        String type = detail.getTypeUrl().substring(detail.getTypeUrl().lastIndexOf('/') + 1);
        byte[] value = detail.getValue().toByteArray();
        DocumentBuilder shown = DocumentBuilder.empty()
                .with("type", type)
                .with("value", Base64.getEncoder().withoutPadding().encodeToString(value));
        try {
            if (detail.is(StatehouseError.class)) {
                byte[] debug = DEBUG.write(detail.unpack(StatehouseError.class));
                shown.with("debug", DocumentBuilder.node(JsonBytes.ofTrusted(debug)));
            }
        } catch (InvalidProtocolBufferException e) {
            // The debug field is optional.
        }
        return shown.toNode();
    }
}
