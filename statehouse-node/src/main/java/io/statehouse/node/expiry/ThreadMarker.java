package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An adapter's declaration of a thread: its keys, and whether work is pending. {@code docs/design/agents.md} defines the format.
 *
 * <p>Every release of an adapter writes the head when it changes a thread, and only newer ones write the marker with it. A head that
 * is newer than the marker therefore shows that the marker is stale.
 *
 * @param writtenAt the commit that wrote the marker
 * @param head the key that exists for as long as the thread does, possibly in another agent
 * @param keys the keys in the marker's agent, in the order in which they are deleted
 */
record ThreadMarker(Key key, CommitTs writtenAt, Key head, List<KeyPattern> keys, DocumentBuilder value) {
    private static final int PATTERNS_MAX = 16;

    /** Returns null if the key holds anything but a declaration in the format of this release. */
    static @Nullable ThreadMarker read(IdleState state, Key key) {
        DocumentBuilder value = state.object(key);
        if (!value.has("head")
                || !value.has("keys")
                || !value.toNode().members().entrySet().stream()
                        .allMatch(member -> isValid(member.getKey(), member.getValue()))) {
            return null;
        }
        Agent agent = value.has("agent") ? state.agent(value.text("agent")) : key.agent();
        List<KeyPattern> keys = value.items("keys").stream()
                .map(pattern -> KeyPattern.of(((JsonString) pattern).value()))
                .toList();
        return LayerKeys.isOfLayer(agent)
                ? null
                : new ThreadMarker(key, state.writtenAt(key), agent.key(value.text("head")), keys, value);
    }

    private static boolean isValid(String member, JsonNode value) {
        return switch (member) {
            case "agent", "head", "failed" -> isText(value);
            case "keys" ->
                value instanceof JsonArray list
                        && !list.items().isEmpty()
                        && list.items().size() <= PATTERNS_MAX
                        && list.items().stream().allMatch(ThreadMarker::isText);
            case "pending" -> value instanceof JsonBoolean;
            case "waiting" -> value instanceof JsonBoolean || isText(value);
            default -> false;
        };
    }

    private static boolean isText(JsonNode value) {
        return value instanceof JsonString text && !text.value().isEmpty();
    }

    /** Returns the layout of the adapter that the marker's name refers to, or null if this release does not know it. */
    @Nullable
    ThreadLayout layout() {
        return ThreadLayout.ofAdapter(key.name().substring(LayerKeys.THREAD_MARKERS.length()));
    }

    /** Returns whether the thread exists and has not changed since the marker was written. */
    boolean isCurrent(IdleState state) {
        return state.has(head) && !state.writtenAt(head).isAfter(writtenAt);
    }

    /** Returns whether the head in another agent was deleted, and has left the keys as the marker describes them. */
    boolean isOrphaned(IdleState state) {
        return !head.agent().equals(key.agent())
                && state.wasDeleted(head)
                && !state.isWrittenAfter(key.agent(), writtenAt);
    }

    boolean names(Key other) {
        return keys.stream().anyMatch(pattern -> pattern.matches(other.name()));
    }

    Stream<Key> namedKeys(IdleState state) {
        return keys.stream()
                .map(pattern -> pattern.find(state, key.agent()))
                .reduce(Stream.empty(), Stream::concat)
                .distinct();
    }

    /**
     * Returns the work that the marker declares, or null.
     *
     * <p>A stale marker still counts unless the stored values show what is pending, because nothing else says that the work has ended.
     */
    @Nullable
    PendingWork pendingWork(IdleState state) {
        ThreadLayout layout = layout();
        if (!state.has(head) || (layout != null && layout.showsPendingWork() && !isCurrent(state))) {
            return null;
        }
        if (value.flag("waiting") || hasMatch(state, "waiting")) {
            return new PendingWork(writtenAt, true);
        }
        return value.flag("pending") && !hasMatch(state, "failed") ? new PendingWork(writtenAt, false) : null;
    }

    private boolean hasMatch(IdleState state, String member) {
        return value.node(member) instanceof JsonString pattern
                && KeyPattern.of(pattern.value())
                        .find(state, key.agent())
                        .findAny()
                        .isPresent();
    }
}
