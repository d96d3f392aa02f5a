package io.statehouse.node.connect;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.node.mcp.EventId;
import io.statehouse.proto.v1.McpHeaders;
import io.statehouse.proto.v1.McpRequest;
import io.statehouse.proto.v1.McpResponse;
import io.statehouse.proto.v1.McpServiceGrpc;
import io.statehouse.proto.v1.WatchServiceGrpc;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** Serves the Model Context Protocol over HTTP: each message is a call of {@code McpService}. */
public record McpCalls(ConnectCalls calls) {
    public static final String PATH = "/mcp";

    private static final String NAMESPACE = "Statehouse-Namespace";
    private static final String TIMELINE = "Statehouse-Timeline";
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    public void handle(Request request, Response response, Callback callback) {
        if (HttpMethod.OPTIONS.is(request.getMethod())) {
            ConnectCalls.preflight(
                    response,
                    callback,
                    "GET, POST",
                    "authorization, content-type, last-event-id, mcp-protocol-version, mcp-method, mcp-name,"
                            + " statehouse-namespace, statehouse-timeline");
            return;
        }
        Exchange exchange = new Exchange(request, response, callback);
        try {
            String lastEvent = request.getHeaders().get(LAST_EVENT_ID);
            if (HttpMethod.GET.is(request.getMethod()) && lastEvent != null) {
                resume(exchange, lastEvent.strip());
                return;
            }
            RequestHead head = head(exchange);
            HttpFields headers = request.getHeaders();
            String namespace = header(headers, NAMESPACE);
            var responder =
                    new McpResponder(exchange, false, subscribed -> follow(exchange, subscribed, namespace, null));
            var body = new ConnectCalls.Body((type, message) -> request(headers, message), responder);
            calls.begin(McpServiceGrpc.getHandleMcpMethod(), exchange, head, body);
        } catch (HttpRefusal e) {
            exchange.refuse(e);
        }
    }

    private static RequestHead head(Exchange exchange) throws HttpRefusal {
        Request request = exchange.request();
        if (!HttpMethod.POST.is(request.getMethod())) {
            exchange.header(HttpHeader.ALLOW.asString(), "POST, OPTIONS");
            throw new HttpRefusal(
                    HttpStatus.METHOD_NOT_ALLOWED_405,
                    Status.Code.UNIMPLEMENTED,
                    "send MCP messages with POST; GET only resumes an interrupted stream, and requires "
                            + LAST_EVENT_ID);
        }
        RequestHead head = RequestHead.post(request, false);
        if (!head.isJson()) {
            throw new HttpRefusal(HttpStatus.UNSUPPORTED_MEDIA_TYPE_415, Status.Code.UNKNOWN, "send application/json");
        }
        return head;
    }

    /**
     * Restores a subscription that began on this or another node, and first sends the notifications the client missed.
     */
    private void resume(Exchange exchange, String lastEvent) throws HttpRefusal {
        EventId last = EventId.parse(lastEvent);
        if (last == null) {
            throw new HttpRefusal(
                    HttpStatus.BAD_REQUEST_400,
                    Status.Code.INVALID_ARGUMENT,
                    LAST_EVENT_ID + " is not the id of an event of a subscription; subscribe again");
        }
        McpRequest again = McpRequest.newBuilder()
                .setNamespace(last.namespace())
                .setTimeline(last.timeline())
                .setJson(ByteString.copyFromUtf8(last.request()))
                // With an id, transient failures are thrown, so the client retries instead of seeing a final response.
                .setTxnId(LAST_EVENT_ID)
                .setNextTs(last.next())
                .build();
        exchange.readOver();
        calls.make(
                McpServiceGrpc.getHandleMcpMethod(),
                exchange,
                new McpResponder(exchange, true, subscribed -> follow(exchange, subscribed, last.namespace(), last)),
                again);
    }

    private void follow(Exchange exchange, McpResponse subscribed, String namespace, @Nullable EventId last) {
        McpEvents events = new McpEvents(subscribed, namespace, last, System::nanoTime);
        calls.make(
                WatchServiceGrpc.getWatchMethod(), exchange, new StreamingResponder(exchange, events), events.watch());
    }

    /** Builds the request: the body is the unchanged MCP message, and the other fields come from headers. */
    private static McpRequest request(HttpFields headers, byte[] body) {
        return McpRequest.newBuilder()
                .setNamespace(header(headers, NAMESPACE))
                .setJson(ByteString.copyFrom(body))
                .setHeaders(McpHeaders.newBuilder()
                        .setProtocolVersion(header(headers, "MCP-Protocol-Version"))
                        .setMethod(header(headers, "Mcp-Method"))
                        .setName(header(headers, "Mcp-Name"))
                        .setTimelineName(header(headers, TIMELINE)))
                .build();
    }

    private static String header(HttpFields headers, String name) {
        @Nullable String value = headers.get(name);
        return value == null ? "" : value.strip();
    }
}
