package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.view.PageRequest;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The ways in which adapters store a thread in one agent.
 *
 * <p>Released adapters do not mark their data, so a layout is recognized by the names and the shapes of its keys. Other keys of
 * the agent are never deleted. The names of the constants are stored.
 */
enum ThreadLayout {
    LANGGRAPH("h/[^/]*/|[cat]/[^/]*/.+|[iw]/[^/]*/.*/-?\\d+|taken", "h/", "taken", "c/", "t/", "a/", "w/", "i/"),
    LANGGRAPH_JS("h/[^/]*|[cvw]/[^/]*/.+|s/[\\w-]{16,}|taken", "h/", "taken", "c/", "v/", "w/", "s/"),
    /** Reads ignore the head and take the newest checkpoint, which is complete for as long as it exists. */
    LANGGRAPH4J("graph/(head|(checkpoint|item)/\\d{19})", "graph/"),
    /** Spring AI and LangChain4j. */
    CHAT_MEMORY("chat/message(s|/\\d{19})", "chat/message"),
    OPENAI_AGENTS("items(/\\d{19})?|popped|fence|cleared", "items", "popped", "fence", "cleared"),
    OPENAI_AGENTS_JS("span|fence|operations/\\d{19}/\\w+|items/\\d{19}", "span", "fence", "operations/", "items/"),
    OPENCLAW("turns(/\\d{19})?|kept/.+", "turns", "kept/"),
    /** The Claude Agent SDK and Google ADK, after the head in another agent is gone. */
    NUMBERED_LOG("\\d+/((entries|events)(/\\d{19})?|ids/.+)", ""),
    /** Pydantic AI, after the record in another agent is gone. */
    PYDANTIC_LOG(".*", "");

    /** How many items are examined to recognize a list. */
    static final int SAMPLE = 16;

    private final Pattern names;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> prefixes;

    /** @param prefixes cover all names, in the order in which they are deleted */
    ThreadLayout(String names, String... prefixes) {
        this.names = Pattern.compile(names, Pattern.DOTALL);
        this.prefixes = List.of(prefixes);
    }

    /** Returns whether the agent holds a thread in this layout that waits for nothing. */
    boolean canExpire(IdleState state, Agent agent) {
        return switch (this) {
            case LANGGRAPH -> LangGraphKeys.canExpire(state, agent.key("h//"));
            case LANGGRAPH_JS -> LangGraphKeys.canExpire(state, agent.key("h/"));
            case LANGGRAPH4J -> state.hasShape(agent.key("graph/head"), "checkpoints", "items");
            case CHAT_MEMORY -> state.hasShape(agent.key("chat/messages"), "items", "last");
            case OPENAI_AGENTS -> isOpenAiSession(state, agent);
            case OPENAI_AGENTS_JS -> state.hasShape(agent.key("span"), "first", "next");
            // A record under calls/ is a tool call whose outcome is unknown.
            case OPENCLAW ->
                state.value(agent.key("turns")) instanceof JsonNumber
                        && state.hasKeys(agent, "kept/")
                        && !state.hasKeys(agent, "calls/");
            case NUMBERED_LOG -> NumberedLogs.isOrphaned(state, agent);
            case PYDANTIC_LOG -> PydanticKeys.isOrphanedLog(state, agent);
        };
    }

    /** Applications have lists named {@code items} too, so the agent must hold nothing else, and the items must be the SDK's. */
    private boolean isOpenAiSession(IdleState state, Agent agent) {
        if (!(state.value(agent.key("items")) instanceof JsonNumber)) {
            return false;
        }
        boolean isRecognized = state.hasKeys(agent, "items/")
                ? state.first(agent, "items/", SAMPLE).map(state::object).anyMatch(ThreadLayout::isOpenAiItem)
                : Stream.of("cleared", "popped").anyMatch(name -> state.value(agent.key(name)) instanceof JsonNumber);
        var last = new PageRequest("", null, 2, Long.MAX_VALUE, PageRequest.Order.LAST_NAME);
        return isRecognized
                && state.first(agent, "", SAMPLE).allMatch(this::owns)
                && state.view().keys(agent, last).items().stream()
                        .map(agent::key)
                        .allMatch(this::owns);
    }

    private static boolean isOpenAiItem(DocumentBuilder item) {
        return (Set.of("user", "assistant").contains(item.text("role")) && item.has("content"))
                || Set.of("function_call", "compaction").contains(item.text("type"))
                || item.has("__enc__");
    }

    /** Adds what only the first commit of an expiry does. */
    void begin(Agent agent, Removal removal) {
        if (this == LANGGRAPH || this == LANGGRAPH_JS) {
            // Any new version of this key rejects the writes of runs that read the thread before it.
            removal.delete(agent.key(LangGraphKeys.DELETED));
        }
        if (this != NUMBERED_LOG && this != PYDANTIC_LOG) {
            removal.countConversation();
        }
    }

    /** Returns the thread's keys in the order in which they are deleted. */
    Stream<Key> keys(IdleState state, Agent agent) {
        return this == PYDANTIC_LOG ? PydanticKeys.ofLog(state, agent) : keys(state, agent, prefixes);
    }

    private Stream<Key> keys(IdleState state, Agent agent, List<String> some) {
        return some.stream()
                .map(prefix -> state.keys(agent, prefix))
                .reduce(Stream.empty(), Stream::concat)
                .filter(this::owns);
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
            case PYDANTIC_LOG -> removal.put(agent.key(PydanticKeys.STATE), new JsonString("released"));
            case LANGGRAPH, LANGGRAPH_JS, LANGGRAPH4J, OPENAI_AGENTS_JS, OPENCLAW, NUMBERED_LOG -> {}
        }
    }

    private boolean owns(Key key) {
        return names.matcher(key.name()).matches();
    }
}
