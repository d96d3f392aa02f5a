package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Leads from a transaction id to the tool call that committed it, so that the dashboard can name the writer of a value.
 *
 * <p>A label on the transaction would be simpler, but erasing the session could not remove it.
 */
public final class WriterIndex {
    private static final String PREFIX = IndexedRun.PREFIX + "writer/";
    private static final int COMMITS_MAX = 32;

    private WriterIndex() {}

    /** Returns a key for each transaction that a tool's event lists in {@code commits}. */
    public static List<Key> keysOf(Agent review, DocumentBuilder event) {
        DocumentBuilder payload = event.object("payload");
        if (!payload.has("call_id")) {
            return List.of();
        }
        return payload.items("commits").stream()
                .limit(COMMITS_MAX)
                .filter(JsonString.class::isInstance)
                .map(id -> Sha256.of(((JsonString) id).value().getBytes(StandardCharsets.UTF_8)))
                .map(hash -> review.key(PREFIX + HexFormat.of().formatHex(hash)))
                .toList();
    }

    /** Returns the value of an event's keys. */
    public static JsonBytes entry(String sessionId, DocumentBuilder event) {
        return DocumentBuilder.empty()
                .with("session", sessionId)
                .with("tool", Group.counted(event.object("metadata").text("tool_name")))
                .toJson();
    }
}
