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
 * Converts a watch into the server-sent events of an MCP subscription.
 *
 * <p>Each event has an id with which the client resumes after a disconnect. If the subscription is too long to encode
 * in an id, events have no ids.
 */
final class McpEvents implements Framing {
    static final String CONTENT_TYPE = "text/event-stream";

    static final int PROGRESS_MILLIS = 15_000;

    /** An agent id that is never written to, for a watch that must match no commit. */
    private static final String NO_AGENT = "@";

    /** An SSE comment, sent to keep the connection alive and to detect a disconnect. */
    private static final String NOTHING = ":\n\n";

    /** The reconnect delay. The TypeScript client retries twice, and by default does both before a node can restart. */
    private static final String RETRY_MILLIS = "retry: 5000\n";

    private final McpResponse response;
    private final String namespace;
    private final @Nullable EventId last;
    private final @Nullable String stream;
    private final LongSupplier nanos;

    /** The notifications triggered so far by the current commit, which spans several messages if it is large. */
    private final BitSet due = new BitSet();

    private boolean hasBegun;
    private long lastSentNanos;

    /**
     * Creates the framing for one subscription.
     *
     * @param response the response to the subscribe request
     * @param last the event after which the client resumes; null for a new subscription
     * @param nanos a monotonic clock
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

    /** Returns the watch request that covers the subscription. */
    WatchRequest watch() {
        List<String> agents = response.getSubscription().getNotificationsList().stream()
                .map(McpNotification::getAgentId)
                .distinct()
                .toList();
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setNamespace(namespace)
                .setTimeline(response.getSubscription().getTimeline())
                .setAgentId(agents.isEmpty() ? NO_AGENT : agents.size() == 1 ? agents.getFirst() : "")
                // Values are unused. This format avoids copying them in process and reading the parts of large ones.
                .setFormat(ValueFormat.VALUE_FORMAT_JSON)
                .setProgressIntervalMs(PROGRESS_MILLIS);
        return (last == null ? watch : watch.setStartTs(last.next())).build();
    }

    @Override
    public String contentType() {
        return CONTENT_TYPE;
    }

    /** Disables proxy buffering, which would delay events. */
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
            // Clients ignore an id without a data line, and would resume from the last notification, however old.
            events.append(stream == null ? NOTHING : event(id(next, 0), ""));
        }
        if (!events.isEmpty()) {
            lastSentNanos = nanos.getAsLong();
        }
        return events.toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the first event: the acknowledgment, or the last id when resuming. A resuming client that missed nothing
     * gets its new position from the progress event instead.
     */
    private String beginning(long next, boolean hasEvent) {
        if (last == null) {
            String acknowledgment =
                    response.getSubscription().getAcknowledgment().toStringUtf8();
            return event(RETRY_MILLIS + id(next, 0), acknowledgment);
        }
        return hasEvent ? again(last) : "";
    }

    /**
     * Returns whether a progress event is due. The watch sends no progress markers while it has commits to deliver, and
     * none of those may match the subscription.
     */
    private boolean isSilent() {
        return nanos.getAsLong() - lastSentNanos >= TimeUnit.MILLISECONDS.toNanos(PROGRESS_MILLIS);
    }

    /** Repeats the last id in an empty event, because some clients forget it when a stream resumes. */
    private String again(EventId from) {
        return event(id(from.next(), from.sent()), "");
    }

    private String id(long next, int sent) {
        return stream == null ? "" : "id: " + new EventId(next, sent, stream) + "\n";
    }

    /**
     * Emits a commit's notifications once all its parts have arrived. They follow subscription order, so that ids mean
     * the same on every node.
     */
    private void sendEvent(ReplayEvent commit, StringBuilder events) {
        List<McpNotification> notifications = response.getSubscription().getNotificationsList();
        for (int i = 0; i < notifications.size(); i++) {
            if (matches(notifications.get(i), commit)) {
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

    private static boolean matches(McpNotification notification, ReplayEvent event) {
        return event.getOperationsList().stream().anyMatch(operation -> matches(notification, event, operation));
    }

    /** Matches one operation. The agent id is on the event if a single agent is watched, otherwise on the operation. */
    private static boolean matches(McpNotification notification, ReplayEvent event, Operation operation) {
        String agent = operation.getAgentId().isEmpty() ? event.getAgentId() : operation.getAgentId();
        return notification.getAgentId().equals(agent)
                && (!notification.hasKey() || notification.getKey().equals(operation.getKey()));
    }

    /**
     * Encodes the end of the stream. If this node is stopping, the stream ends without a response, so that the client
     * resumes on another node. Any other end of a started watch sends the final response, and the client may subscribe
     * again. A watch that failed before it started is reported as an error.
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

    /**
     * Formats an event.
     *
     * @param id the id line, after any other fields; empty if there is none
     */
    static String event(String id, String json) {
        return id + "data: " + json + "\n\n";
    }
}
