package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.mcp.EventId;
import io.statehouse.proto.v1.McpNotification;
import io.statehouse.proto.v1.McpResponse;
import io.statehouse.proto.v1.Operation;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes of a watch the server-sent events that a client of the Model Context Protocol has subscribed to.
 *
 * <p>Each has an id, by which the client goes on when its connection has broken. What is subscribed to may be too long for ids;
 * then there are none.
 */
final class McpEvents implements Framing {
    static final String CONTENT_TYPE = "text/event-stream";

    static final int PROGRESS_MILLIS = 15_000;

    /** An agent id that is never written to, for a watch that must match no commit. */
    private static final String NO_AGENT = "@";

    /** Keeps the connection, and finds out when it is gone. */
    private static final String NOTHING = ":\n\n";

    /** When to come back after a break. The TypeScript client tries twice, and by itself before a node can have restarted. */
    private static final String RETRY_MILLIS = "retry: 5000\n";

    private final McpResponse response;
    private final String namespace;
    private final @Nullable EventId last;
    private final @Nullable String stream;
    private final LongSupplier nanos;

    /** Of which notifications the commit is whose operations come; those of a large one come in several messages. */
    private final BitSet due = new BitSet();

    private boolean hasBegun;
    private long lastSentNanos;

    /**
     * @param response to the request that subscribes
     * @param last the event behind which the client goes on; null = it begins
     * @param nanos a clock that only goes on
     */
    McpEvents(McpResponse response, String namespace, @Nullable EventId last, LongSupplier nanos) {
        this.response = response;
        this.namespace = namespace;
        this.last = last;
        this.nanos = nanos;
        this.stream = EventId.stream(
                response.getSubscription().getTimeline(),
                namespace,
                response.getSubscription().getAcknowledgment().toStringUtf8());
    }

    /** What must be watched. */
    WatchRequest watch() {
        List<String> agents = response.getSubscription().getNotificationsList().stream()
                .map(McpNotification::getAgentId)
                .distinct()
                .toList();
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setNamespace(namespace)
                .setTimeline(response.getSubscription().getTimeline())
                .setAgentId(agents.isEmpty() ? NO_AGENT : agents.size() == 1 ? agents.getFirst() : "")
                // No value is looked at: so they are not copied within this process, and the parts of large ones are
                // not read.
                .setFormat(ValueFormat.VALUE_FORMAT_JSON)
                .setProgressIntervalMs(PROGRESS_MILLIS);
        return (last == null ? watch : watch.setStartTs(last.next())).build();
    }

    @Override
    public String contentType() {
        return CONTENT_TYPE;
    }

    /** Proxies would keep events back. */
    @Override
    public Map<String, String> headers() {
        return Map.of("X-Accel-Buffering", "no");
    }

    @Override
    public byte[] message(Message message) {
        WatchResponse news = (WatchResponse) message;
        long next = news.hasEvent() ? news.getEvent().getCommitTs() : news.getProgressTs() + 1;
        StringBuilder events = new StringBuilder();
        if (!hasBegun) {
            hasBegun = true;
            events.append(beginning(next, news.hasEvent()));
        }
        if (news.hasEvent()) {
            sendEvent(news.getEvent(), events);
        }
        if (events.isEmpty() && (!news.hasEvent() || isSilent())) {
            // Clients pass over an id without data, and would go on from the last notification, however old it is.
            events.append(stream == null ? NOTHING : event(id(next, 0), ""));
        }
        if (!events.isEmpty()) {
            lastSentNanos = nanos.getAsLong();
        }
        return events.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** A client that goes on and has missed nothing is told its new place instead, as by every mark. */
    private String beginning(long next, boolean hasEvent) {
        if (last == null) {
            String acknowledgment =
                    response.getSubscription().getAcknowledgment().toStringUtf8();
            return event(RETRY_MILLIS + id(next, 0), acknowledgment);
        }
        return hasEvent ? again(last) : "";
    }

    /** The watch says nothing of its progress while it has commits to tell of, and these may all be meant for others. */
    private boolean isSilent() {
        return nanos.getAsLong() - lastSentNanos >= TimeUnit.MILLISECONDS.toNanos(PROGRESS_MILLIS);
    }

    /** An event without a message. Some clients forget the last id when a stream goes on, so it begins with that. */
    private String again(EventId from) {
        return event(id(from.next(), from.sent()), "");
    }

    private String id(long next, int sent) {
        return stream == null ? "" : "id: " + new EventId(next, sent, stream) + "\n";
    }

    /** Waits until a commit has come whole, and keeps to the order of the subscription: so ids mean the same at every node. */
    private void sendEvent(ReplayEvent commit, StringBuilder events) {
        List<McpNotification> notifications = response.getSubscription().getNotificationsList();
        for (int i = 0; i < notifications.size(); i++) {
            if (isMeant(notifications.get(i), commit)) {
                due.set(i);
            }
        }
        if (commit.getPartOf() != 0) {
            return;
        }
        if (last != null && last.next() == commit.getCommitTs()) {
            due.clear(0, last.sent());
        }
        due.stream()
                .forEach(i -> events.append(event(
                        id(commit.getCommitTs(), i + 1),
                        notifications.get(i).getJson().toStringUtf8())));
        due.clear();
    }

    private static boolean isMeant(McpNotification notification, ReplayEvent event) {
        return event.getOperationsList().stream().anyMatch(operation -> isMeant(notification, event, operation));
    }

    /** Where one agent is watched, the event names it, else its operations do. */
    private static boolean isMeant(McpNotification notification, ReplayEvent event, Operation operation) {
        String agent = operation.getAgentId().isEmpty() ? event.getAgentId() : operation.getAgentId();
        return notification.getAgentId().equals(agent)
                && (!notification.hasKey() || notification.getKey().equals(operation.getKey()));
    }

    /**
     * Where this node stops, the stream breaks off without a response, and the client goes on at another one. However else a
     * watch ends that had begun, the client may subscribe again. One that never began was refused.
     */
    @Override
    public byte[] end(Status status, Metadata trailers) {
        String end = response.getJson().toStringUtf8();
        String events;
        if (status.getCode() == Status.Code.UNAVAILABLE && stream != null && (hasBegun || last != null)) {
            events = hasBegun || last == null ? "" : again(last);
        } else if (hasBegun || status.isOk()) {
            events = event("", end);
        } else {
            events = event("", McpResponder.refusal(requestId(end), ConnectError.of(status, trailers)));
        }
        return events.getBytes(StandardCharsets.UTF_8);
    }

    private static String requestId(String response) {
        JsonBytes json = JsonBytes.ofTrusted(response.getBytes(StandardCharsets.UTF_8));
        return "\"id\":" + JsonWriter.text(DocumentBuilder.parse(json).node("id")) + ",";
    }

    /** @param id its line, behind any others; empty = it has none */
    static String event(String id, String json) {
        return id + "data: " + json + "\n\n";
    }
}
