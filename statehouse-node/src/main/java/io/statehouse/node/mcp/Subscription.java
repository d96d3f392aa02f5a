package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscription to resources. The transport watches the agents and sends the messages prepared here.
 *
 * @param timeline the timeline to watch
 * @param acknowledgment the first message to send
 */
public record Subscription(TimelineId timeline, String acknowledgment, List<Notification> notifications) {
    static final String METHOD = "subscriptions/listen";

    /** The member of the notification filter that lists the resources. */
    static final String RESOURCES = "resourceSubscriptions";

    static final String SUBSCRIPTION_ID = Revision.META + "subscriptionId";

    /** Identifies the cluster. After a restore, the same commit numbers refer to different commits. */
    static final String CLUSTER_ID = "statehouse/clusterId";

    private static final int RESOURCES_MAX = 100;

    public Subscription {
        notifications = List.copyOf(notifications);
    }

    /**
     * The message sent for each commit that writes to the agent.
     *
     * @param key null for any of its keys
     */
    public record Notification(String agent, @Nullable String key, String json) {}

    /**
     * Subscribes to the supported resources. The acknowledgment lists only those, so the client sees what was ignored.
     */
    static Subscription of(JsonNode id, McpServer.RequestContext context, String clusterId) {
        List<JsonNode> taken = new ArrayList<>();
        List<Notification> notifications = new ArrayList<>();
        for (JsonNode resource : resources(context.params())) {
            ResourceUri address = resource instanceof JsonString uri ? ResourceUri.parse(uri.value()) : null;
            if (address != null) {
                taken.add(resource);
                var updated = tagged(id, DocumentBuilder.empty().with("uri", resource));
                notifications.add(new Notification(
                        address.agent(), address.key(), notification("notifications/resources/updated", updated)));
            }
        }
        DocumentBuilder filter = DocumentBuilder.empty();
        if (!taken.isEmpty()) {
            filter.with(RESOURCES, DocumentBuilder.list(taken));
        }
        DocumentBuilder meta = DocumentBuilder.empty().with(CLUSTER_ID, clusterId);
        var acknowledged =
                tagged(id, DocumentBuilder.empty().with("notifications", filter).with("_meta", meta));
        return new Subscription(
                context.timeline(),
                notification("notifications/subscriptions/acknowledged", acknowledged),
                notifications);
    }

    private static List<JsonNode> resources(DocumentBuilder params) {
        List<JsonNode> resources = params.object("notifications").items(RESOURCES);
        LimitGuard.atMost("resourceSubscriptionsMax", RESOURCES_MAX, resources.size());
        return resources;
    }

    /** Tags a message with the id of its subscribe request, because several subscriptions may share a connection. */
    static DocumentBuilder tagged(JsonNode id, DocumentBuilder params) {
        return params.with("_meta", params.object("_meta").with(SUBSCRIPTION_ID, id));
    }

    private static String notification(String method, DocumentBuilder params) {
        return message().with("method", method).with("params", params).toText();
    }

    static DocumentBuilder message() {
        return DocumentBuilder.empty().with("jsonrpc", "2.0");
    }
}
