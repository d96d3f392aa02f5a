package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the sessions of the OpenAI Agents SDK for Python and JavaScript. Applications have lists named {@code items} too. */
final class OpenAiKeys {
    private static final Set<String> MESSAGE_MEMBERS =
            Set.of("role", "content", "type", "id", "status", "phase", "provider_data", "providerData");

    /** An item has one of these: a type or role, or the wrapper of an encrypted item or of one that is stored as text. */
    private static final List<String> ITEM_MEMBERS = List.of("type", "role", "__enc__", "$json", "text");

    private static final Set<String> OUTPUT_TYPES = Set.of("function_call_output", "function_call_result");
    private static final int TURN_ITEMS_MAX = 256;

    private OpenAiKeys() {}

    /** The Python adapter has no head, so the agent must hold nothing else, except a stale marker. */
    static boolean isPythonSession(IdleState state, Agent agent, Predicate<Key> isOwn) {
        Key items = agent.key("items");
        if (!Shapes.isList(state, items)) {
            return false;
        }
        List<Key> sample = Shapes.sample(state, items);
        boolean isRecognized = sample.isEmpty()
                ? Stream.of("cleared", "popped").anyMatch(name -> state.has(agent.key(name)))
                : areItems(state, sample) && sample.stream().map(state::object).anyMatch(OpenAiKeys::isTypical);
        return isRecognized
                && state.first(agent, "", Shapes.SAMPLE)
                        .allMatch(isOwn.or(key -> key.name().startsWith(LayerKeys.THREAD_MARKERS)))
                && state.last(agent, "", 2).allMatch(isOwn);
    }

    static boolean isJavaScriptSession(IdleState state, Agent agent) {
        Key span = agent.key("span");
        Key items = agent.key("items");
        return Shapes.hasCounts(state, span, "first", "next")
                && Shapes.hasHadItem(state, items, state.object(span).number("next") - 1)
                && areItems(state, Shapes.sample(state, items));
    }

    /** Returns the last turn's function call that has no output, or null. A run that stops for an approval leaves one. */
    static @Nullable PendingWork openCall(IdleState state, Agent agent) {
        Set<String> answered = new HashSet<>();
        for (Key key : state.last(agent, "items/", TURN_ITEMS_MAX).toList()) {
            DocumentBuilder item = state.object(key);
            String call = item.text(item.has("callId") ? "callId" : "call_id");
            // An item that cannot be read may be an output.
            if (item.text("role").equals("user") || !(item.has("type") || item.has("role"))) {
                return null;
            }
            if (OUTPUT_TYPES.contains(item.text("type"))) {
                answered.add(call);
            } else if (item.text("type").equals("function_call") && !answered.contains(call)) {
                return new PendingWork(state.writtenAt(key), false);
            }
        }
        return null;
    }

    private static boolean areItems(IdleState state, List<Key> items) {
        return items.stream()
                .allMatch(item -> state.isInParts(item)
                        ? Shapes.isObject(state, item)
                        : Shapes.isObjectText(state, item)
                                || ITEM_MEMBERS.stream().anyMatch(state.object(item)::has));
    }

    private static boolean isTypical(DocumentBuilder item) {
        boolean isMessage = Set.of("user", "assistant").contains(item.text("role"))
                && (item.node("content") instanceof JsonString || item.node("content") instanceof JsonArray)
                && MESSAGE_MEMBERS.containsAll(item.toNode().members().keySet());
        return isMessage
                || (item.text("type").equals("function_call") && item.has("call_id"))
                || (item.text("type").equals("compaction") && item.has("encrypted_content"))
                || item.has("__enc__");
    }
}
