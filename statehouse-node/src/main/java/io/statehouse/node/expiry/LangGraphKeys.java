package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the threads and the index of the LangGraph savers for Python and JavaScript. */
enum LangGraphKeys {
    PYTHON("h//"),
    JAVASCRIPT("h/");

    static final String INDEX = "%index";
    static final String DELETED = "deleted";

    private static final String RECORDS = "c//";

    /** These end the names of the pending writes in which LangGraph stores an interrupt and a task's error. */
    private static final String INTERRUPT = "/-3";

    private static final String ERROR = "/-1";

    /** The channels that start a node: after an edge, after several edges, and through {@code Send}. */
    private static final String BRANCH = "branch:to:";

    private static final String JOIN = "join:";
    private static final String SENDS = "__pregel_tasks";

    /** The most checkpoints that are read to find the beginning of a turn. */
    private static final int TURN_STEPS_MAX = 200;

    private static final Pattern UNESCAPED = Pattern.compile("%(21|27|28|29|7E)");

    private final String head;

    LangGraphKeys(String head) {
        this.head = head;
    }

    /** Returns whether an agent holds a thread, or the mark of one that the saver has deleted. */
    boolean isThread(IdleState state, Agent agent) {
        Key key = agent.key(head);
        if (state.wasDeleted(key)) {
            return Shapes.isTrue(state, agent.key(DELETED));
        }
        return hasOwnValue(state, key)
                && !state.object(key).text("id").isEmpty()
                && state.first(agent, RECORDS, Shapes.SAMPLE).anyMatch(record -> hasOwnValue(state, record));
    }

    /** Returns whether a key with one of the saver's names holds what the saver stores under it. */
    boolean hasOwnValue(IdleState state, Key key) {
        return switch (key.name().split("/", 2)[0]) {
            case "h" ->
                state.object(key).node("id") instanceof JsonString
                        && (this == PYTHON
                                ? state.object(key).node("last") instanceof JsonObject
                                : Shapes.hasOnly(state, key, "id", "writer", "keys"));
            case "c" -> Shapes.hasMembers(state, key, "parent", "checkpoint", "metadata");
            case "w" -> Shapes.hasMembers(state, key, "task", "channel", "value");
            case "a" -> Shapes.hasMembers(state, key, "parent", "values");
            case "t" -> Shapes.hasMembers(state, key, "@items");
            case "v", "s" -> Shapes.hasOnly(state, key, "json", "type", "base64", "segments");
            // An item holds any value. Unlike an application's list, a channel has no key of its own.
            case "i" ->
                !state.has(key.agent().key(key.name().substring(0, key.name().lastIndexOf('/'))));
            default -> Shapes.isTrue(state, key);
        };
    }

    /**
     * Returns the interrupt or the next step of the latest checkpoint, or null if the thread has ended or failed.
     *
     * <p>A static breakpoint stores no interrupt, and neither does the checkpoint that an edit of a waiting thread's state adds.
     */
    @Nullable
    PendingWork pendingWork(IdleState state, Agent agent) {
        String latest = state.object(agent.key(head)).text("id");
        Key record = agent.key(RECORDS + latest);
        List<String> writes =
                state.keys(agent, "w//" + latest + "/").map(Key::name).toList();
        boolean isInterrupted = writes.stream().anyMatch(name -> name.endsWith(INTERRUPT));
        if (isInterrupted || (writes.stream().noneMatch(name -> name.endsWith(ERROR)) && hasNextStep(state, record))) {
            return new PendingWork(turnStart(state, state.has(record) ? record : agent.key(head)), isInterrupted);
        }
        return null;
    }

    /** LangGraph empties a channel in the step that it has started, so one that has a value is still waiting. */
    private boolean hasNextStep(IdleState state, Key key) {
        DocumentBuilder record = state.object(key);
        if (this == PYTHON) {
            DocumentBuilder values = record.object("values");
            return values.toNode().members().keySet().stream().anyMatch(channel -> channel.startsWith(BRANCH))
                    || (values.has(SENDS) && !values.node(SENDS).equals(new JsonArray(List.of())))
                    || record.object("checkpoint").items("updated_channels").stream()
                            .anyMatch(channel -> channel instanceof JsonString name
                                    && name.value().startsWith(JOIN));
        }
        return record
                .object("checkpoint")
                .object("json")
                .object("channel_versions")
                .toNode()
                .members()
                .entrySet()
                .stream()
                .anyMatch(channel -> startsNode(state, key.agent(), channel.getKey(), channel.getValue()));
    }

    /** The JavaScript saver stores each version of a channel that has a value under a key of its own. */
    private static boolean startsNode(IdleState state, Agent agent, String channel, JsonNode version) {
        String text = version instanceof JsonNumber number
                ? number.text()
                : version instanceof JsonString string ? string.value() : "";
        Key key = agent.key("v//" + encode(channel) + "/" + encode(text));
        if (channel.startsWith(BRANCH)) {
            return state.has(key);
        }
        if (channel.startsWith(JOIN)) {
            return state.object(key).items("json").size() == channel.split("\\+", -1).length;
        }
        if (!channel.equals(SENDS)) {
            return false;
        }
        DocumentBuilder sends = state.object(key);
        return state.isInParts(key)
                || sends.has("segments")
                || !sends.items("json").isEmpty();
    }

    /** Encodes a part of a key as JavaScript's {@code encodeURIComponent} does. */
    private static String encode(String part) {
        String encoded = URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20");
        return UNESCAPED
                .matcher(encoded)
                .replaceAll(escape -> URLDecoder.decode(escape.group(), StandardCharsets.UTF_8));
    }

    /** Returns the commit of the checkpoint that took the latest input. If that is unknown, it returns a later one. */
    private CommitTs turnStart(IdleState state, Key latest) {
        Key key = latest;
        for (int steps = 0; steps < TURN_STEPS_MAX && !mayHaveInput(state.object(key)); steps++) {
            Key parent = key.agent().key(RECORDS + state.object(key).text("parent"));
            if (!state.has(parent)) {
                break;
            }
            key = parent;
        }
        return state.writtenAt(key);
    }

    /** A serializer may encrypt the metadata. The Python saver still shows which channels have a value. */
    private boolean mayHaveInput(DocumentBuilder record) {
        return this == PYTHON
                ? record.object("values").toNode().members().containsKey("__start__")
                : !Set.of("loop", "update", "fork")
                        .contains(record.object("metadata").object("json").text("source"));
    }

    /** Returns whether an index entry names a thread without checkpoints. */
    static boolean isStale(IdleState state, Key entry) {
        JsonNode value = state.value(entry);
        JsonNode thread = value instanceof JsonArray place && !place.items().isEmpty()
                ? place.items().getFirst()
                : value;
        // JavaScript stores the agent, and Python the id, which it escapes with a leading percent sign.
        return thread instanceof JsonString name
                && Stream.of(name.value(), "%" + name.value())
                        .map(state::agent)
                        .noneMatch(agent -> state.first(agent, "h/", Shapes.SAMPLE)
                                        .anyMatch(key ->
                                                PYTHON.hasOwnValue(state, key) || JAVASCRIPT.hasOwnValue(state, key))
                                || state.hasKeys(agent, RECORDS));
    }
}
