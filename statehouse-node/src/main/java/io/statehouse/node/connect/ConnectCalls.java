package io.statehouse.node.connect;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.grpc.ServedMethods;
import io.statehouse.proto.text.Spelling;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** Serves the gRPC methods over the Connect protocol, each at the path of its full method name. */
public final class ConnectCalls implements AutoCloseable {
    private static final String PREFLIGHT_SECONDS = "600";

    /** Extra time after the deadline for a service to send its own error, which is more specific than a timeout. */
    private static final long GRACE_MILLIS = 100;

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new TreeMap<>();

    /** This set and the next hold lowercase names, for case-insensitive matching. */
    private final Set<String> services = new HashSet<>();

    private final Set<String> packages = new HashSet<>();
    private final ServedMethods served;
    private final JsonFormat.TypeRegistry types;
    private final WaiterThreads waiters;
    private final ScheduledThreadPoolExecutor deadlines;

    public ConnectCalls(ServedMethods served, WaiterThreads waiters) {
        this.served = served;
        this.waiters = waiters;
        List<Descriptor> known = new ArrayList<>();
        served.services().forEach(service -> {
            String name = service.getServiceDescriptor().getName().toLowerCase(Locale.ROOT);
            int dot = name.lastIndexOf('.');
            packages.add(name.substring(0, dot));
            services.add(name.substring(dot + 1));
            service.getMethods()
                    .forEach(method ->
                            methods.put("/" + method.getMethodDescriptor().getFullMethodName(), method));
            if (service.getServiceDescriptor().getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier schema) {
                known.addAll(schema.getFileDescriptor().getMessageTypes());
            }
        });
        types = JsonFormat.TypeRegistry.newBuilder().add(known).build();
        deadlines = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("statehouse-connect").daemon().factory());
        deadlines.setRemoveOnCancelPolicy(true);
    }

    /**
     * Returns whether the path names a method, or looks like an attempt to because it names a service or its package.
     */
    public boolean handles(String path) {
        if (methods.containsKey(path)) {
            return true;
        }
        int end = path.indexOf('/', 1);
        String service = path.substring(1, end < 0 ? path.length() : end).toLowerCase(Locale.ROOT);
        return services.contains(service) || packages.stream().anyMatch(service::startsWith);
    }

    /** Returns whether the path names a method without side effects. */
    public boolean isRead(String path) {
        ServerMethodDefinition<?, ?> method = methods.get(path);
        return method != null && hasNoSideEffects(method.getMethodDescriptor());
    }

    public void handle(Request request, Response response, Callback callback) {
        if (HttpMethod.OPTIONS.is(request.getMethod())) {
            preflight(
                    response,
                    callback,
                    "GET, POST",
                    "authorization, content-type, content-encoding, connect-protocol-version, connect-timeout-ms,"
                            + " connect-accept-encoding, connect-content-encoding, traceparent, x-user-agent");
            return;
        }
        Exchange exchange = new Exchange(request, response, callback);
        try {
            ServerMethodDefinition<?, ?> method = method(Request.getPathInContext(request));
            boolean isStreamed = method.getMethodDescriptor().getType() != MethodType.UNARY;
            requireHttpMethod(exchange, method.getMethodDescriptor());
            RequestHead head = HttpMethod.GET.is(request.getMethod())
                    ? RequestHead.get(request)
                    : RequestHead.post(request, isStreamed);
            waiters.execute(() -> serve(method, exchange, head));
        } catch (HttpRefusal e) {
            exchange.refuse(e);
        }
    }

    /** Responds to a CORS preflight request with the allowed methods and headers. */
    public static void preflight(Response response, Callback callback, String methods, String headers) {
        response.getHeaders().put("Access-Control-Allow-Methods", methods);
        response.getHeaders().put("Access-Control-Allow-Headers", headers);
        response.getHeaders().put("Access-Control-Max-Age", PREFLIGHT_SECONDS);
        response.setStatus(HttpStatus.NO_CONTENT_204);
        callback.succeeded();
    }

    private ServerMethodDefinition<?, ?> method(String path) throws HttpRefusal {
        ServerMethodDefinition<?, ?> method = methods.get(path);
        if (method == null) {
            throw new HttpRefusal(
                    HttpStatus.NOT_FOUND_404,
                    Status.Code.UNIMPLEMENTED,
                    "unknown method " + path + "; did you mean " + Spelling.nearest(path, methods.keySet().stream())
                            + "?");
        }
        return method;
    }

    private static void requireHttpMethod(Exchange exchange, MethodDescriptor<?, ?> method) throws HttpRefusal {
        String used = exchange.request().getMethod();
        boolean mayGet = method.getType() == MethodType.UNARY && hasNoSideEffects(method);
        if (!HttpMethod.POST.is(used) && !(mayGet && HttpMethod.GET.is(used))) {
            exchange.header(HttpHeader.ALLOW.asString(), mayGet ? "GET, POST, OPTIONS" : "POST, OPTIONS");
            throw new HttpRefusal(
                    HttpStatus.METHOD_NOT_ALLOWED_405,
                    Status.Code.UNKNOWN,
                    method.getBareMethodName() + " requires POST" + (mayGet ? " or GET" : "") + ", not " + used);
        }
        if (method.getType() != MethodType.UNARY && method.getType() != MethodType.SERVER_STREAMING) {
            throw new HttpRefusal(
                    HttpStatus.HTTP_VERSION_NOT_SUPPORTED_505,
                    Status.Code.UNIMPLEMENTED,
                    method.getBareMethodName()
                            + " is a bidirectional stream, which HTTP/1.1 does not support; use gRPC");
        }
    }

    static boolean hasNoSideEffects(MethodDescriptor<?, ?> method) {
        return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                && schema.getMethodDescriptor().getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS;
    }

    private void serve(ServerMethodDefinition<?, ?> method, Exchange exchange, RequestHead head) {
        boolean isStreamed = method.getMethodDescriptor().getType() != MethodType.UNARY;
        MessageForm form = head.isJson()
                ? new JsonForm(head.isPlain(), served.jsonDepthMax(), types)
                : new BinaryForm(served.messagesDeepMax());
        HttpResponder responder = isStreamed
                ? new StreamingResponder(
                        exchange, head.isEnveloped() ? new Envelopes(form, head.isGzipTaken()) : new Lines(form))
                : new UnaryResponder(exchange, form, head.isGzipTaken());
        serve(method, exchange, head, new Body(form::read, responder));
    }

    /** The parser for a request body, which is given the message prototype, and the writer of the response. */
    record Body(BiFunction<Message, byte[], Message> reader, HttpResponder responder) {}

    /** Serves a call whose messages use a custom encoding. */
    void begin(MethodDescriptor<?, ?> method, Exchange exchange, RequestHead head, Body body) {
        waiters.execute(() -> serve(definition(method), exchange, head, body));
    }

    /** Invokes a method with a request that is already parsed. */
    void make(MethodDescriptor<?, ?> method, Exchange exchange, HttpResponder responder, Message request) {
        waiters.execute(() -> make(definition(method), exchange, responder, request));
    }

    private ServerMethodDefinition<?, ?> definition(MethodDescriptor<?, ?> method) {
        return Objects.requireNonNull(methods.get("/" + method.getFullMethodName()));
    }

    private <Q, R> void make(
            ServerMethodDefinition<Q, R> method, Exchange exchange, HttpResponder responder, Message request) {
        var headers = Headers.toMetadata(exchange.request().getHeaders());
        ServerStreamTracer bytes = tracer(method, headers);
        var call = new HttpCall<>(method, responder, bytes, context(bytes.filterContext(Context.ROOT), null), waiters);
        call.begin(exchange.request().getConnectionMetaData().getRemoteSocketAddress(), headers);
        call.take(request);
    }

    private ServerStreamTracer tracer(ServerMethodDefinition<?, ?> method, Metadata headers) {
        return served.bytes().newServerStreamTracer(method.getMethodDescriptor().getFullMethodName(), headers);
    }

    private <Q, R> void serve(ServerMethodDefinition<Q, R> method, Exchange exchange, RequestHead head, Body body) {
        var headers = Headers.toMetadata(exchange.request().getHeaders());
        ServerStreamTracer bytes = tracer(method, headers);
        Status problem = head.problem();
        var context = context(bytes.filterContext(Context.ROOT), problem.isOk() ? head.timeout() : null);
        var call = new HttpCall<>(method, body.responder(), bytes, context, waiters);
        if (problem.isOk()) {
            context.addListener(ended -> endLate(ended, call), Runnable::run);
            call.begin(exchange.request().getConnectionMetaData().getRemoteSocketAddress(), headers);
        } else {
            call.close(problem, new Metadata());
        }
        var requests = new RequestReader.Form(
                body.reader(), head.isEnveloped(), head.isCompressed(), served.requestBytesMax());
        var intake = new RequestReader(
                exchange, call, requests, bytes, waiters, served.accounts().apply(call, headers));
        if (head.message() == null) {
            intake.start();
        } else {
            intake.take(head.message());
        }
    }

    private Context.CancellableContext context(Context around, @Nullable String timeoutMillis) {
        return timeoutMillis == null
                ? around.withCancellation()
                : around.withDeadlineAfter(Long.parseLong(timeoutMillis), TimeUnit.MILLISECONDS, deadlines);
    }

    private void endLate(Context ended, HttpCall<?, ?> call) {
        if (ended.cancellationCause() instanceof TimeoutException) {
            var _ = deadlines.schedule(call::endLate, GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        deadlines.shutdownNow();
    }
}
