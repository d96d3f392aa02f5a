package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which adapters store a thread in one agent.
 *
 * <p>Adapters up to release 0.3 write no {@link ThreadMarker}, so their threads are recognized by the values of the head and the first
 * items. A key of the agent is deleted only if both its name and its value are those of the layout. The names of the constants are
 * stored.
 */
enum ThreadLayout {
    LANGGRAPH(
            "h/[^/]*/|[cat]/[^/]*/.+|i/[^/]*/[^/]*/\\d{19}|w/[^/]*/.*/-?\\d+|taken",
            "h/",
            "taken",
            "c/",
            "t/",
            "a/",
            "w/",
            "i/"),
    LANGGRAPH_JS("h/[^/]*|[cvw]/[^/]*/.+|s/[\\w-]{16,}|taken", "h/", "taken", "c/", "v/", "w/", "s/"),
    /** Reads ignore the head and take the newest checkpoint, which is complete for as long as it exists. */
    LANGGRAPH4J("graph/(head|(checkpoint|item)/\\d{19})", "graph/"),
    /** Spring AI and LangChain4j. */
    CHAT_MEMORY("chat/message(s|/\\d{19})", "chat/message"),
    OPENAI_AGENTS("items(/\\d{19})?|popped|fence|cleared", "items", "popped", "fence", "cleared"),
    OPENAI_AGENTS_JS("span|fence|operations/\\d{19}/\\w+|items/\\d{19}", "span", "fence", "operations/", "items/"),
    OPENCLAW("turns(/\\d{19})?|kept/.+", "turns", "kept/"),
    /** The Claude Agent SDK and Google ADK, after the head in another agent is gone. */
    NUMBERED_LOG("[1-9]\\d{0,17}/((entries|events)(/\\d{19})?|ids/.+)", ""),
    /** Pydantic AI, after the record in another agent is gone. */
    PYDANTIC_LOG(".*", "");

    private final Pattern names;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> prefixes;

    /** @param prefixes cover all names, in the order in which they are deleted */
    ThreadLayout(String names, String... prefixes) {
        this.names = Pattern.compile(names, Pattern.DOTALL);
        this.prefixes = List.of(prefixes);
    }

    /** Returns the layout of the adapter that names its marker so, or null. An adapter that changes its layout takes a new name. */
    static @Nullable ThreadLayout ofAdapter(String name) {
        return switch (name) {
            case "langgraph" -> LANGGRAPH;
            case "langgraph-js" -> LANGGRAPH_JS;
            case "langgraph4j" -> LANGGRAPH4J;
            case "chat-memory" -> CHAT_MEMORY;
            case "openai-agents" -> OPENAI_AGENTS;
            case "openai-agents-js" -> OPENAI_AGENTS_JS;
            case "openclaw" -> OPENCLAW;
            case "claude-agent", "google-adk" -> NUMBERED_LOG;
            case "pydantic-ai" -> PYDANTIC_LOG;
            default -> null;
        };
    }

    /** Returns whether the head of a thread is in another agent. */
    boolean isLog() {
        return this == NUMBERED_LOG || this == PYDANTIC_LOG;
    }

    /** Returns whether the stored values always tell if work is pending. The items of OpenAI Agents may be encrypted. */
    boolean showsPendingWork() {
        return switch (this) {
            case LANGGRAPH, LANGGRAPH_JS, LANGGRAPH4J, OPENCLAW, PYDANTIC_LOG -> true;
            case CHAT_MEMORY, OPENAI_AGENTS, OPENAI_AGENTS_JS, NUMBERED_LOG -> false;
        };
    }

    /** Returns whether the agent holds an unmarked thread in this layout. */
    boolean isIn(IdleState state, Agent agent) {
        return switch (this) {
            case LANGGRAPH -> LangGraphKeys.PYTHON.isThread(state, agent);
            case LANGGRAPH_JS -> LangGraphKeys.JAVASCRIPT.isThread(state, agent);
            case LANGGRAPH4J ->
                Shapes.hasCounts(state, agent.key("graph/head"), "checkpoints", "items")
                        && Shapes.allItems(
                                state,
                                agent.key("graph/checkpoint"),
                                record -> Shapes.hasMembers(state, record, "id", "node", "next", "state"));
            case CHAT_MEMORY -> isChatMemory(state, agent);
            case OPENAI_AGENTS -> OpenAiKeys.isPythonSession(state, agent, owner(state, agent));
            case OPENAI_AGENTS_JS -> OpenAiKeys.isJavaScriptSession(state, agent);
            case OPENCLAW ->
                Shapes.isList(state, agent.key("turns"))
                        && Shapes.allItems(
                                state,
                                agent.key("turns"),
                                turn -> state.opening(turn).startsWith("["))
                        && state.first(agent, "kept/", Shapes.SAMPLE).anyMatch(mark -> Shapes.isTrue(state, mark));
            case NUMBERED_LOG -> NumberedLogs.isOrphaned(state, agent);
            case PYDANTIC_LOG -> PydanticKeys.isOrphanedLog(state, agent);
        };
    }

    private static boolean isChatMemory(IdleState state, Agent agent) {
        Key head = agent.key("chat/messages");
        DocumentBuilder order = state.object(head);
        return state.hasShape(head, "items", "last")
                && Shapes.count(order.node("last")) >= 0
                && order.node("items") instanceof JsonArray ranges
                && ranges.items().stream()
                        .allMatch(range -> range instanceof JsonArray ends
                                && ends.items().size() == 2
                                && ends.items().stream().allMatch(end -> Shapes.count(end) > 0))
                && Shapes.hasHadItem(state, agent.key("chat/message"), order.number("last"));
    }

    /** Returns what a thread in this layout waits for, or null. */
    @Nullable
    PendingWork pendingWork(IdleState state, Agent agent) {
        return switch (this) {
            case LANGGRAPH -> LangGraphKeys.PYTHON.pendingWork(state, agent);
            case LANGGRAPH_JS -> LangGraphKeys.JAVASCRIPT.pendingWork(state, agent);
            case LANGGRAPH4J -> nextNode(state, agent);
            // A record under calls/ is a tool call whose outcome is unknown.
            case OPENCLAW ->
                state.first(agent, "calls/", 1)
                        .map(call -> PendingWork.interrupt(state, call))
                        .findAny()
                        .orElse(null);
            case OPENAI_AGENTS, OPENAI_AGENTS_JS -> OpenAiKeys.openCall(state, agent);
            case CHAT_MEMORY, NUMBERED_LOG, PYDANTIC_LOG -> null;
        };
    }

    /** LangGraph4j stores neither interrupts nor errors, only the node that runs next. */
    private static @Nullable PendingWork nextNode(IdleState state, Agent agent) {
        return state.last(agent, "graph/checkpoint/", 1)
                .filter(record ->
                        !List.of("", "__END__").contains(state.object(record).text("next")))
                .map(record -> new PendingWork(state.writtenAt(record), false))
                .findAny()
                .orElse(null);
    }

    /** Adds what only the first commit of an expiry does. */
    void begin(IdleState state, Agent agent, Removal removal) {
        Key deleted = agent.key(LangGraphKeys.DELETED);
        if ((this == LANGGRAPH || this == LANGGRAPH_JS) && (!state.has(deleted) || Shapes.isTrue(state, deleted))) {
            // Any new version of this key rejects the writes of runs that read the thread before it.
            removal.delete(deleted);
        }
        if (!isLog()) {
            removal.countConversation();
        }
    }

    /** Returns the thread's keys in the order in which they are deleted. */
    Stream<Key> keys(IdleState state, Agent agent) {
        return this == PYDANTIC_LOG ? PydanticKeys.ofLog(state, agent) : keys(state, agent, prefixes);
    }

    /** Returns the keys that a marker names, without those whose values this layout never holds. */
    Stream<Key> keys(IdleState state, ThreadMarker marker) {
        Agent agent = marker.key().agent();
        if (this == NUMBERED_LOG) {
            // The marker names the log by its number, so the deleted head is not needed.
            return marker.namedKeys(state).filter(key -> !key.name().contains("/ids/") || Shapes.isTrue(state, key));
        }
        if (this == PYDANTIC_LOG && PydanticKeys.isShared(state, agent)) {
            return Stream.empty();
        }
        // Pydantic AI's entries are also listed in another agent.
        return keys(state, agent).filter(key -> !key.agent().equals(agent) || marker.names(key));
    }

    private Stream<Key> keys(IdleState state, Agent agent, List<String> some) {
        return some.stream()
                .map(prefix -> state.keys(agent, prefix))
                .reduce(Stream.empty(), Stream::concat)
                .filter(owner(state, agent));
    }

    /** Returns the keys that a new conversation under the same id would list as its own, and never reuses. */
    Stream<Key> listedKeys(IdleState state, Agent agent) {
        return switch (this) {
            case LANGGRAPH, LANGGRAPH_JS -> keys(state, agent, List.of("h/", "c/", "v/"));
            case OPENCLAW -> keys(state, agent);
            case LANGGRAPH4J, CHAT_MEMORY, OPENAI_AGENTS, OPENAI_AGENTS_JS, NUMBERED_LOG, PYDANTIC_LOG ->
                Stream.empty();
        };
    }

    /** Makes a thread read as empty while it has keys left. The key that does so is the last to be deleted. */
    void hide(IdleState state, Agent agent, Removal removal) {
        switch (this) {
            case CHAT_MEMORY -> {
                Key order = agent.key("chat/messages");
                removal.put(
                        order,
                        state.object(order)
                                .with("items", DocumentBuilder.list(List.of()))
                                .toNode());
            }
            case OPENAI_AGENTS ->
                removal.put(
                        agent.key("cleared"),
                        new JsonNumber(Long.toString(Keys.version(state.view(), agent.key("items")))));
            case PYDANTIC_LOG -> removal.put(agent.key(PydanticKeys.STATE), PydanticKeys.RELEASED);
            case LANGGRAPH, LANGGRAPH_JS, LANGGRAPH4J, OPENAI_AGENTS_JS, OPENCLAW, NUMBERED_LOG -> {}
        }
    }

    /** Returns the test for the keys of an agent that belong to its thread. */
    private Predicate<Key> owner(IdleState state, Agent agent) {
        Predicate<Key> hasOwnValue = switch (this) {
            case LANGGRAPH -> key -> LangGraphKeys.PYTHON.hasOwnValue(state, key);
            case LANGGRAPH_JS -> key -> LangGraphKeys.JAVASCRIPT.hasOwnValue(state, key);
            case OPENAI_AGENTS, OPENAI_AGENTS_JS, OPENCLAW -> key -> isItemOrMark(state, key);
            case NUMBERED_LOG -> NumberedLogs.owner(state, agent);
            // Their keys are the head and the items of the lists by which the thread was recognized.
            case LANGGRAPH4J, CHAT_MEMORY, PYDANTIC_LOG -> key -> true;
        };
        return key -> names.matcher(key.name()).matches() && hasOwnValue.test(key);
    }

    private static boolean isItemOrMark(IdleState state, Key key) {
        return switch (key.name().split("/", 2)[0]) {
            case "fence", "kept" -> Shapes.isTrue(state, key);
            case "popped", "cleared" -> Shapes.count(state.value(key)) >= 0;
            case "operations" -> state.value(key) instanceof JsonString;
            default -> true;
        };
    }
}
