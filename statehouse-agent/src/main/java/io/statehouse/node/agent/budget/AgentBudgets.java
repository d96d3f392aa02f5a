package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The places where budgets store an agent's name, for its erasure. */
public final class AgentBudgets {
    private static final String AGENT = "agent";
    private static final String HELD = "held";

    private final String agent;
    private final String subject;

    public AgentBudgets(String agent) {
        this.agent = agent;
        this.subject = Budget.AGENT + agent;
    }

    /** Returns whether a reservation was made for the agent or, with {@code withPlaces}, has a place in one of its budgets. */
    public boolean isNamedIn(JsonBytes reservation, boolean withPlaces) {
        return new JsonString(agent).equals(SessionBudgets.member(reservation, AGENT))
                || (withPlaces
                        && SessionBudgets.member(reservation, HELD) instanceof JsonArray held
                        && held.items().stream().anyMatch(this::isOwnPlace));
    }

    /** Returns a reservation without its agent and, with {@code withPlaces}, without its places in that agent's budgets. */
    public JsonBytes without(JsonBytes reservation, long writtenMillis, boolean withPlaces) {
        DocumentBuilder document = DocumentBuilder.parse(reservation);
        List<JsonNode> kept = document.items(HELD).stream()
                .filter(held -> !withPlaces || !isOwnPlace(held))
                .toList();
        return document.with(AGENT, DocumentBuilder.NULL)
                .with(HELD, DocumentBuilder.list(kept))
                .with("reserved_ms", Reservation.reservedMillis(document, writtenMillis))
                .toJson();
    }

    /** Returns the names of the keys that would hold the limits of the agent's budgets. */
    public List<String> limitKeys() {
        return SessionBudgets.limitKeysOf(subject);
    }

    /** Returns the keys of the agent's account that a written key of the spending agent implies; none if it is not one of them. */
    public List<String> accountKeys(String written) {
        return SessionBudgets.accountKeysOf(subject, written);
    }

    /** Returns the key of the usage sum for the same day, model and tool without an agent, or null if the key is not the agent's sum. */
    public @Nullable String unnamedUsageKey(String written) {
        return UsageSums.withoutAgent(written, agent);
    }

    private boolean isOwnPlace(JsonNode held) {
        return held instanceof JsonObject place
                && new JsonString(subject).equals(place.members().get("budget"));
    }
}
