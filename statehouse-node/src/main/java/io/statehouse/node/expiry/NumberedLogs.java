package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sessions of the Claude Agent SDK and Google ADK.
 *
 * <p>A session is a head in the agent of its project or app, and a log in the agent {@code PROJECT/NAME}. Deleting the head ends it
 * atomically, because the next head gets another log number: the version with which it is created.
 */
final class NumberedLogs {
    static final String ADK_HEADS = "sessions/";

    private static final String CLAUDE_LIST = "/entries";
    private static final String ADK_LIST = "/events";

    /** How many versions of a deleted head are read to find its last value. */
    private static final int HEAD_VERSIONS = 4;

    private NumberedLogs() {}

    /** Returns the commit that deletes the heads of a Claude session and its subagents, or null unless all are idle. */
    static @Nullable Removal planClaudeHeads(IdleState state, Agent log) {
        Key own = head(state, log, "");
        if (!isClaudeHead(state, own) || !state.isIdle(own)) {
            return null;
        }
        String session = own.name().split("/", 2)[0];
        List<Key> heads = Stream.concat(Stream.of(own.agent().key(session)), state.keys(own.agent(), session + "/"))
                .toList();
        Removal removal = new Removal(state);
        List<String> ids = List.of(ThreadIds.ofSegment(session));
        if (!heads.stream().allMatch(state::isIdle)
                || Markers.of(state, own.agent()).isExempt()
                || heads.stream()
                        .anyMatch(head ->
                                Markers.of(state, logOf(state, head, "")).keep(state, ids))
                || !IdleSessions.requireUnused(state, ids, removal)) {
            return null;
        }
        heads.stream().filter(head -> isClaudeHead(state, head)).forEach(removal::deleteUnchanged);
        removal.countConversation();
        return removal.isEmpty() ? null : removal;
    }

    /** A head is created together with the first entry of its log. */
    private static boolean isClaudeHead(IdleState state, Key key) {
        long log = claudeLog(state.value(key));
        Agent agent = logOf(state, key, "");
        return Markers.of(state, agent).declare(state, key, ThreadLayout.NUMBERED_LOG)
                || (log > 0 && Shapes.isList(state, agent.key(log + CLAUDE_LIST)));
    }

    /** Returns the log number in the head of a Claude session, or -1 for any other value. */
    private static long claudeLog(JsonNode head) {
        if (!(head instanceof JsonObject object) || !object.members().keySet().equals(Set.of("log", "summary"))) {
            return -1;
        }
        JsonNode summary = DocumentBuilder.of(object).node("summary");
        // Release 0.1 stored some objects as text.
        boolean isSummary = summary instanceof JsonObject
                || summary instanceof JsonNull
                || (summary instanceof JsonString text && text.value().startsWith("{"));
        return isSummary ? Shapes.count(DocumentBuilder.of(object).node("log")) : -1;
    }

    /** Deletes an idle key if it is the head of an ADK session. The state of its user and its app stays. */
    static void planAdkHead(IdleState state, Key head, Removal removal) {
        String[] segments = head.name().split("/", -1);
        if (segments.length != 3) {
            return;
        }
        List<String> ids = List.of(ThreadIds.ofSegment(segments[2]));
        Markers markers = Markers.of(state, logOf(state, head, ADK_HEADS));
        if ((markers.declare(state, head, ThreadLayout.NUMBERED_LOG) || adkLog(state.value(head)) > 0)
                && !markers.keep(state, ids)
                && IdleSessions.requireUnused(state, ids, removal)) {
            removal.deleteUnchanged(head);
            removal.countConversation();
        }
    }

    /** Returns the log number in the head of an ADK session, or -1 for any other value. */
    private static long adkLog(JsonNode head) {
        return head instanceof JsonObject object
                        && object.members().keySet().equals(Set.of("log", "state", "updated"))
                        && object.members().get("state") instanceof JsonObject
                        && object.members().get("updated") instanceof JsonNumber
                ? Shapes.count(DocumentBuilder.of(object).node("log"))
                : -1;
    }

    /** Returns whether an agent is a log whose head was deleted. */
    static boolean isOrphaned(IdleState state, Agent log) {
        if (!log.id().contains("/")) {
            return false;
        }
        List<Key> heads = List.of(head(state, log, ""), head(state, log, ADK_HEADS));
        return heads.stream().anyMatch(state::wasDeleted) && heads.stream().noneMatch(state::has);
    }

    /** Returns the test for the keys of an agent's logs. Each name must begin with a number and a slash. */
    static Predicate<Key> owner(IdleState state, Agent agent) {
        Map<Key, Boolean> isLog = new HashMap<>();
        return key -> {
            String[] name = key.name().split("/", 3);
            long number = Long.parseLong(name[0]);
            Key list = agent.key(number + (name[1].equals("events") ? ADK_LIST : CLAUDE_LIST));
            return isLog.computeIfAbsent(list, _ -> isLog(state, list, number))
                    && (!name[1].equals("ids") || Shapes.isTrue(state, key));
        };
    }

    /**
     * Any deleted key can look like the head of a log. So its last value must have been a head, or else, once retention has removed
     * that, the log must have an item that only the SDK would write.
     */
    private static boolean isLog(IdleState state, Key list, long number) {
        boolean isAdk = list.name().endsWith(ADK_LIST);
        Key head = head(state, list.agent(), isAdk ? ADK_HEADS : "");
        JsonBytes last = state.view().versions(head, Long.MAX_VALUE, HEAD_VERSIONS, Long.MAX_VALUE).stream()
                .map(StoredEntry::value)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (last != null && !last.isInParts()) {
            JsonNode value = DocumentBuilder.node(last);
            return number <= (isAdk ? adkLog(value) : claudeLog(value));
        }
        // A removal that takes several commits deletes the key of the list first.
        return number < Keys.version(state.view(), head)
                && (state.wasDeleted(list)
                        || Shapes.sample(state, list).stream()
                                .anyMatch(
                                        item -> isAdk ? isAdkEvent(state, item) : isClaudeEntry(state, item, number)));
    }

    private static boolean isAdkEvent(IdleState state, Key item) {
        return Shapes.hasMembers(state, item, "id", "invocation_id", "author", "timestamp");
    }

    private static boolean isClaudeEntry(IdleState state, Key item, long log) {
        DocumentBuilder entry = state.object(item);
        return entry.has("type") && Shapes.isTrue(state, item.agent().key(log + "/ids/" + entry.text("uuid")));
    }

    private static Agent logOf(IdleState state, Key head, String prefix) {
        return state.agent(head.agent().id() + "/" + head.name().substring(prefix.length()));
    }

    private static Key head(IdleState state, Agent log, String prefix) {
        int slash = log.id().indexOf('/');
        return state.agent(log.id().substring(0, slash)).key(prefix + log.id().substring(slash + 1));
    }
}
