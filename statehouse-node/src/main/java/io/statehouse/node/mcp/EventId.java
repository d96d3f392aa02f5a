package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The id of an event in a subscription stream, with which any node can resume the stream without stored state.
 *
 * @param next the first commit that the client may have missed
 * @param sent how many notifications, in subscription order, are already handled for that commit
 * @param stream the subscription, as encoded by {@link #stream(int, String, String)}
 */
public record EventId(long next, int sent, String stream) {
    /** Clients send the id back in a header, so it is kept well under the common limit of 8 KiB of headers. */
    private static final int STREAM_CHARS_MAX = 4_000;

    private static final String SEPARATOR = "-";
    private static final int FIELDS = 3;

    /** Number of items before the cluster id and the resources: the namespace and the subscribe request's id. */
    private static final int HEAD_ITEMS = 2;

    /**
     * Encodes a subscription.
     *
     * @param timeline the timeline number, which is the first item unless it is 0 (main)
     * @return null if the encoding is too long for an id
     */
    public static @Nullable String stream(int timeline, String namespace, String acknowledgment) {
        JsonBytes json = JsonBytes.ofTrusted(acknowledgment.getBytes(StandardCharsets.UTF_8));
        DocumentBuilder params = DocumentBuilder.parse(json).object("params");
        DocumentBuilder meta = params.object("_meta");
        List<JsonNode> items = new ArrayList<>();
        if (timeline != 0) {
            items.add(new JsonNumber(Integer.toString(timeline)));
        }
        items.add(DocumentBuilder.string(namespace));
        items.add(meta.node(Subscription.SUBSCRIPTION_ID));
        items.add(meta.node(Subscription.CLUSTER_ID));
        items.addAll(params.object("notifications").items(Subscription.RESOURCES));
        String stream = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(JsonWriter.write(DocumentBuilder.list(items)).utf8());
        return stream.length() <= STREAM_CHARS_MAX ? stream : null;
    }

    /** Parses an id, or returns null if it is malformed. */
    public static @Nullable EventId parse(String text) {
        // The last field may contain the separator.
        String[] fields = text.split(SEPARATOR, FIELDS);
        if (fields.length < FIELDS) {
            return null;
        }
        try {
            EventId id = new EventId(Long.parseLong(fields[0]), Integer.parseInt(fields[1]), fields[2]);
            List<JsonNode> items = id.items();
            return id.next > 0
                            && id.timeline() >= 0
                            && items.size() >= HEAD_ITEMS
                            && items.getFirst() instanceof JsonString
                    ? id
                    : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Returns the number of the subscription's timeline; 0 is main. */
    public int timeline() {
        List<JsonNode> all = decoded();
        return !all.isEmpty() && all.getFirst() instanceof JsonNumber number ? Integer.parseInt(number.text()) : 0;
    }

    /** Returns the items that follow the timeline. */
    private List<JsonNode> items() {
        List<JsonNode> all = decoded();
        return all.subList(timeline() == 0 ? 0 : 1, all.size());
    }

    private List<JsonNode> decoded() {
        try {
            return JsonParser.parse(Base64.getUrlDecoder().decode(stream), 1) instanceof JsonArray array
                    ? array.items()
                    : List.of();
        } catch (IllegalArgumentException | JsonSyntaxException e) {
            return List.of();
        }
    }

    /** Returns the subscription's namespace, as the client specified it. */
    public String namespace() {
        return items().getFirst() instanceof JsonString namespace ? namespace.value() : "";
    }

    /** Returns the request that recreates the subscription. */
    public String request() {
        List<JsonNode> items = items();
        List<JsonNode> rest = items.subList(HEAD_ITEMS, items.size());
        boolean hasCluster = !rest.isEmpty() && !isResource(rest.getFirst());
        DocumentBuilder filter = DocumentBuilder.empty()
                .with(Subscription.RESOURCES, DocumentBuilder.list(rest.subList(hasCluster ? 1 : 0, rest.size())));
        DocumentBuilder meta = DocumentBuilder.empty()
                .with(Revision.META + "protocolVersion", Revision.NEWEST)
                .with(Revision.META + "clientCapabilities", JsonObject.EMPTY)
                .with(Subscription.CLUSTER_ID, hasCluster ? rest.getFirst() : null);
        return Subscription.message()
                .with("id", items.get(1))
                .with("method", Subscription.METHOD)
                .with(
                        "params",
                        DocumentBuilder.empty().with("notifications", filter).with("_meta", meta))
                .toText();
    }

    /** Distinguishes a resource from the cluster id, which is absent from ids in the older format. */
    private static boolean isResource(JsonNode item) {
        return item instanceof JsonString text && text.value().startsWith(ResourceUri.START);
    }

    /** Returns the id as it appears in the stream and in the Last-Event-ID header. */
    @Override
    public String toString() {
        return next + SEPARATOR + sent + SEPARATOR + stream;
    }
}
