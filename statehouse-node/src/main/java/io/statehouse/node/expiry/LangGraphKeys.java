package io.statehouse.node.expiry;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.stream.Stream;

/** Reads the threads and the index of the LangGraph savers for Python and JavaScript. */
final class LangGraphKeys {
    static final String INDEX = "%index";
    static final String DELETED = "deleted";

    /** Ends the name of the pending write in which LangGraph stores an interrupt. */
    private static final String INTERRUPT = "/-3";

    private LangGraphKeys() {}

    /** Returns whether a key is the head of a thread that waits at no interrupt, or that the saver has deleted. */
    static boolean canExpire(IdleState state, Key head) {
        Agent agent = head.agent();
        if (state.wasDeleted(head)) {
            return state.has(agent.key(DELETED));
        }
        String latest = state.object(head).text("id");
        return !latest.isEmpty()
                && state.hasKeys(agent, "c//")
                && state.keys(agent, "w//" + latest + "/")
                        .noneMatch(write -> write.name().endsWith(INTERRUPT));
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
                        .noneMatch(agent -> state.hasKeys(agent, "h/") || state.hasKeys(agent, "c//"));
    }
}
