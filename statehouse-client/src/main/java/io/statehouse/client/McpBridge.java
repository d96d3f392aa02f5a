package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.McpNotification;
import io.statehouse.proto.v1.McpRequest;
import io.statehouse.proto.v1.McpResponse;
import io.statehouse.proto.v1.McpServiceGrpc;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Relays Model Context Protocol messages between an MCP client and the cluster. Obtain an instance from
 * {@link AgentClient#mcp} and close it after use. It shares that client's connections.
 *
 * <p>Requests and subscriptions fail over between nodes. A message is applied at most once, even if it is retried.
 */
public final class McpBridge implements AutoCloseable {
    /** Interval between checks for cancellation while a subscription has no events. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final int INTERNAL_ERROR = -32603;

    /** An agent id that is never written to, for a watch that must match no commit. */
    private static final String NO_AGENT = "@";

    private final CallSender caller;
    private final UuidV7 ids;
    private final Consumer<String> out;
    private final Map<String, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

    /** The JSON-encoded request ids of the active subscriptions. */
    private final Set<String> subscribed = ConcurrentHashMap.newKeySet();

    McpBridge(CallSender caller, UuidV7 ids, Consumer<String> out) {
        this.caller = caller;
        this.ids = ids;
        this.out = out;
    }

    /**
     * Submits a message without blocking. Responses, errors and notifications are delivered to the bridge's consumer,
     * one at a time.
     *
     * @param message the JSON-RPC message from the MCP client
     */
    public void take(String message) {
        Map<String, @Nullable Object> read = read(message);
        if ("notifications/cancelled".equals(read.get("method")) && read.get("params") instanceof Map<?, ?> params) {
            subscribed.remove(Json.of(params.get("requestId")).text());
            return;
        }
        String id = Json.of(read.get("id")).text();
        if ("subscriptions/listen".equals(read.get("method"))) {
            // Register before sending, because a cancellation may arrive before the response.
            subscribed.add(id);
        }
        String transactionId = ids.next();
        McpRequest request = McpRequest.newBuilder()
                .setNamespace(caller.options().namespace())
                .setJson(ByteString.copyFromUtf8(message))
                .setTxnId(transactionId)
                .build();
        var result = caller.write(McpServiceGrpc.getHandleMcpMethod(), request, transactionId);
        var reported = result.whenComplete((response, failure) -> {
            if (failure == null) {
                respond(id, response);
            } else if (read.get("id") != null) {
                subscribed.remove(id);
                send(refusal(id, failure));
            } else {
                refuseBatch(message, failure);
            }
        });
        inFlight.put(transactionId, reported);
        var _ = reported.whenComplete((response, failure) -> inFlight.remove(transactionId));
    }

    /** Parses a message. Returns an empty map if it is invalid, and leaves reporting the error to the node. */
    private static Map<String, @Nullable Object> read(String message) {
        try {
            return Json.parse(message).toMap();
        } catch (IllegalArgumentException | IllegalStateException e) {
            return Map.of();
        }
    }

    /** Sends an error for each request of a batch that no node answered. Does nothing for any other message. */
    private void refuseBatch(String message, Throwable failure) {
        List<?> batch;
        try {
            batch = Json.parse(message).toJava() instanceof List<?> list ? list : List.of();
        } catch (IllegalArgumentException e) {
            return;
        }
        var errors = new StringJoiner(",", "[", "]").setEmptyValue("");
        for (Object item : batch) {
            if (item instanceof Map<?, ?> request && request.get("id") != null) {
                errors.add(refusal(Json.of(request.get("id")).text(), failure));
            }
        }
        if (errors.length() > 0) {
            send(errors.toString());
        }
    }

    private void respond(String id, McpResponse response) {
        if (!response.hasSubscription()) {
            subscribed.remove(id);
            if (!response.getJson().isEmpty()) {
                send(response.getJson().toStringUtf8());
            }
        } else if (subscribed.contains(id)) {
            var thread = new Thread(() -> follow(id, response), "statehouse-mcp");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void send(String message) {
        synchronized (out) {
            out.accept(message);
        }
    }

    private static String refusal(String id, Throwable failure) {
        Map<String, Object> error = Map.of("code", INTERNAL_ERROR, "message", String.valueOf(failure.getMessage()));
        return "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"error\":"
                + Json.of(error).text() + "}";
    }

    /** Sends the notifications of a subscription until it is canceled or its watch fails. */
    private void follow(String id, McpResponse response) {
        boolean hasBegun = false;
        try (Watch watch = Watch.open(caller, watch(response, caller.options().namespace()))) {
            hasBegun = true;
            send(response.getSubscription().getAcknowledgment().toStringUtf8());
            while (subscribed.contains(id)) {
                Event event = watch.poll(POLL_INTERVAL);
                if (event != null && subscribed.contains(id)) {
                    response.getSubscription().getNotificationsList().stream()
                            .filter(notification -> matches(notification, event))
                            .forEach(notification -> send(notification.getJson().toStringUtf8()));
                }
            }
        } catch (StatehouseException e) {
            if (subscribed.remove(id)) {
                // End a started subscription normally, so that the client can subscribe again. One that never started
                // may have been refused, so report the error.
                send(hasBegun ? response.getJson().toStringUtf8() : refusal(id, e));
            }
        }
    }

    /** Builds the watch for a subscription, as the HTTP transport does. An empty agent id selects all agents. */
    static WatchRequest watch(McpResponse response, String namespace) {
        var agents = response.getSubscription().getNotificationsList().stream()
                .map(McpNotification::getAgentId)
                .distinct()
                .toList();
        return WatchRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(agents.isEmpty() ? NO_AGENT : agents.size() == 1 ? agents.get(0) : "")
                .setFormat(ValueFormat.VALUE_FORMAT_START)
                .build();
    }

    private static boolean matches(McpNotification notification, Event event) {
        return event.operations().stream()
                .map(Operation::key)
                .anyMatch(key -> notification.getAgentId().equals(key.agentId())
                        && (!notification.hasKey() || notification.getKey().equals(key.key())));
    }

    /** Waits for all in-flight requests, each bounded by the call timeout, and then ends the subscriptions. */
    @Override
    public void close() {
        for (CompletableFuture<?> reported : inFlight.values()) {
            var _ = reported.handle((response, failure) -> true).join();
        }
        subscribed.clear();
    }
}
