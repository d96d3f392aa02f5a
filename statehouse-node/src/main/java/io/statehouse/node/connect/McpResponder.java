package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.statehouse.proto.v1.McpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the HTTP response to one MCP message. */
final class McpResponder extends HttpResponder {
    private static final String JSON = "application/json";
    private static final int INTERNAL_ERROR = -32603;

    private final boolean isStream;
    private final Consumer<McpResponse> subscriptions;
    private @Nullable McpResponse response;

    /**
     * Creates the responder.
     *
     * @param isStream whether the client expects an event stream, regardless of the response
     * @param subscriptions takes over the exchange if the client subscribes
     */
    McpResponder(Exchange exchange, boolean isStream, Consumer<McpResponse> subscriptions) {
        super(exchange);
        this.isStream = isStream;
        this.subscriptions = subscriptions;
    }

    @Override
    void message(Message message) {
        response = (McpResponse) message;
    }

    @Override
    void end(Status status, Metadata trailers) {
        McpResponse result = response;
        if (!status.isOk() || result == null) {
            ConnectError error = ConnectError.of(status, trailers);
            exchange.head(error.httpStatus(), JSON, Map.of());
            // The error has no request id, because the request may not have been read.
            exchange.write(true, (refusal("", error) + "\n").getBytes(StandardCharsets.UTF_8), listener::over);
        } else if (result.hasSubscription()) {
            listener.over(null);
            subscriptions.accept(result);
        } else {
            exchange.head(result.getHttpStatus(), isStream ? McpEvents.CONTENT_TYPE : JSON, Map.of());
            byte[] body = isStream
                    ? McpEvents.event("", result.getJson().toStringUtf8()).getBytes(StandardCharsets.UTF_8)
                    : result.getJson().toByteArray();
            exchange.write(true, body, listener::over);
        }
    }

    /**
     * Returns the JSON-RPC error for a request that the node rejected.
     *
     * @param id the JSON id member followed by a comma; empty if there is none
     */
    static String refusal(String id, ConnectError error) {
        return "{\"jsonrpc\":\"2.0\"," + id + "\"error\":{\"code\":" + INTERNAL_ERROR + ",\"message\":"
                + MessageToJson.quoted(error.message()) + "}}";
    }
}
