package io.statehouse.node.http;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.connect.ConnectCalls;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.failure.FaultLog;
import io.statehouse.node.grpc.call.CallDependencies;
import io.statehouse.node.grpc.endpoint.Services;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.raft.LogException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves JSON-RPC over HTTP: a POST to any path that no other handler serves. */
record RpcPage(Services.AgentLayer agents, CallDependencies node, NodeLimits limits) {
    static final int BODY_BYTES_MAX = 10 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(RpcPage.class);
    private static final String JSON = "application/json; charset=utf-8";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String CORS_ALLOWED_HEADERS =
            "content-type, authorization, statehouse-namespace, statehouse-timeline, traceparent";

    void handle(Request request, Response response, Callback callback) {
        if (HttpMethod.OPTIONS.is(request.getMethod())) {
            ConnectCalls.preflight(response, callback, "POST", CORS_ALLOWED_HEADERS);
            return;
        }
        if (!HttpMethod.POST.is(request.getMethod())) {
            response.getHeaders().put(new HttpField(HttpHeader.ALLOW, "POST, OPTIONS"));
            refuseUnread(
                    response,
                    callback,
                    HttpStatus.METHOD_NOT_ALLOWED_405,
                    "only POST is allowed here; GET works at /ui/, /healthz, /readyz and /metrics\n");
            return;
        }
        if (!isJson(request.getHeaders().get(HttpHeader.CONTENT_TYPE))) {
            refuseUnread(
                    response,
                    callback,
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
                    "the content-type must be application/json\n");
            return;
        }
        take(request, response, callback);
    }

    /** Hands the request to a thread that may block. */
    private void take(Request request, Response response, Callback callback) {
        if (request.getHeaders().getLongField(HttpHeader.CONTENT_LENGTH) > BODY_BYTES_MAX) {
            tooLarge(response, callback);
            return;
        }
        // A call may outlast the connection's idle timeout.
        request.addIdleTimeoutListener(late -> false);
        agents.waiters().execute(() -> respond(request, response, callback));
    }

    private static boolean isJson(@Nullable String contentType) {
        return contentType != null
                && HttpField.stripParameters(contentType).strip().equalsIgnoreCase("application/json");
    }

    private void respond(Request request, Response response, Callback callback) {
        try {
            long deadline = System.nanoTime() + limits.callTimeout().toNanos();
            // Authenticate before reading the body.
            String caller = callers(request, deadline).apply(false).authority().account();
            NodeHealth.requireNotBehind(node.log());
            try (var body = new RequestBody(node.shares().requestBytes(), caller)) {
                if (!body.read(request, deadline)) {
                    tooLarge(response, callback);
                    return;
                }
                byte[] received = body.bytes();
                var exchange = new Exchange(request, response, callback);
                agents.waiters().work(caller, () -> respond(exchange, caller, received, deadline));
            }
        } catch (ServiceException | LogException e) {
            // Tokens are stored in the state, which is not open while the node starts.
            refuse(response, callback, Failures.of(e));
        } catch (SocketTimeoutException e) {
            refuseUnread(response, callback, HttpStatus.REQUEST_TIMEOUT_408, e.getMessage() + "\n");
        } catch (IOException e) {
            callback.failed(e);
        } catch (RuntimeException | Error e) {
            FaultLog.ofProcess().write(LOG, "a JSON-RPC request failed", e);
            callback.failed(e);
        }
    }

    private record Exchange(Request request, Response response, Callback callback) {}

    /** Executes the request. The call slot is taken only now that the body has arrived. */
    private void respond(Exchange exchange, String caller, byte[] body, long deadline) {
        NodeLimiters shares = node.shares();
        shares.responseBytes().requireRoom(caller);
        shares.calls().take(caller, 1);
        JsonRpc.Reply reply;
        try {
            JsonRpc rpc = new JsonRpc(
                    agents.engine(), place(exchange.request()), limits.core().jsonDepthMax());
            reply = rpc.respond(body, callers(exchange.request(), deadline));
        } finally {
            shares.calls().release(caller, 1);
        }
        String text = reply.text();
        if (text == null) {
            exchange.response().setStatus(HttpStatus.NO_CONTENT_204);
            exchange.callback().succeeded();
            return;
        }
        // The request has been executed, so its response is charged even if that exceeds the limit.
        long bytes = text.length();
        shares.responseBytes().add(caller, bytes);
        Callback sent =
                Callback.from(exchange.callback(), () -> shares.responseBytes().release(caller, bytes));
        int status = reply.isReadable() ? HttpStatus.OK_200 : HttpStatus.BAD_REQUEST_400;
        write(exchange.response(), sent, status, JSON, text);
    }

    private static void refuse(Response response, Callback callback, ServiceException refusal) {
        int status = switch (refusal.kind()) {
            case OVERLOADED, NOT_READY -> HttpStatus.SERVICE_UNAVAILABLE_503;
            case UNAUTHENTICATED -> HttpStatus.UNAUTHORIZED_401;
            default -> HttpStatus.FORBIDDEN_403;
        };
        if (status == HttpStatus.SERVICE_UNAVAILABLE_503) {
            response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        } else {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
        }
        refuseUnread(response, callback, status, refusal.text() + "\n");
    }

    private Function<Boolean, CallContext> callers(Request request, long deadline) {
        Trace named = Trace.parse(request.getHeaders().get("traceparent"));
        Trace trace = named == null ? Trace.NONE : named;
        return mayWrite -> {
            Authority authority = node.policy()
                    .admit(new AccessPolicy.Arrival(
                            mayWrite ? "statehouse.v1.AgentService/Execute" : "statehouse.v1.AgentService/Query",
                            request.getHeaders().get(HttpHeader.AUTHORIZATION),
                            String.valueOf(request.getConnectionMetaData().getRemoteSocketAddress()),
                            trace));
            return new CallContext(
                    authority, CallContext.Hop.FREE, deadline, node.threads().of(authority.account()));
        };
    }

    private static JsonRpc.Place place(Request request) {
        String namespace = request.getHeaders().get("Statehouse-Namespace");
        String timeline = request.getHeaders().get("Statehouse-Timeline");
        return new JsonRpc.Place(
                namespace == null || namespace.isEmpty() ? "default" : namespace, timeline == null ? "" : timeline);
    }

    private static void tooLarge(Response response, Callback callback) {
        refuseUnread(
                response,
                callback,
                HttpStatus.PAYLOAD_TOO_LARGE_413,
                "the body exceeds " + BODY_BYTES_MAX + " bytes (bodyBytesMax)\n");
    }

    /** Responds and closes the connection: the body is left unread, so a further request on it would be lost. */
    static void refuseUnread(Response response, Callback callback, int status, String text) {
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        respondText(response, callback, status, text);
    }

    static void respondText(Response response, Callback callback, int status, String text) {
        write(response, callback, status, TEXT, text);
    }

    static void write(Response response, Callback callback, int status, String type, String body) {
        response.setStatus(status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, type);
        response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        response.write(true, StandardCharsets.UTF_8.encode(body), callback);
    }
}
