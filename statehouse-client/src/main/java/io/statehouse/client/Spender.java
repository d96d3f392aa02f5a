package io.statehouse.client;

import io.statehouse.proto.agent.BudgetContract.Reserve;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attribution of a billable call. It determines which budgets apply and how the spending is aggregated. Empty
 * components are unspecified.
 *
 * @param agent the agent's name
 * @param session the session ID
 * @param labels the labels, such as {@code team=research}
 * @param model the model's name
 * @param tool the tool's name
 */
public record Spender(String agent, String session, List<String> labels, String model, String tool) {
    /** Creates an instance with immutable copies of the given collections. */
    public Spender {
        labels = List.copyOf(labels);
    }

    /**
     * {@return a spender for the given agent}
     *
     * @param name the agent's name
     */
    public static Spender agent(String name) {
        return new Spender(name, "", List.of(), "", "");
    }

    /**
     * {@return a copy attributed to the given session}
     *
     * @param id the session ID
     */
    public Spender session(String id) {
        return new Spender(agent, id, labels, model, tool);
    }

    /**
     * {@return a copy with an additional label}
     *
     * @param label the label, such as {@code team=research}
     */
    public Spender label(String label) {
        List<String> more = new ArrayList<>(labels);
        more.add(label);
        return new Spender(agent, session, more, model, tool);
    }

    /**
     * {@return a copy attributed to the given model}
     *
     * @param name the model's name
     */
    public Spender model(String name) {
        return new Spender(agent, session, labels, name, tool);
    }

    /**
     * {@return a copy attributed to the given tool}
     *
     * @param name the tool's name
     */
    public Spender tool(String name) {
        return new Spender(agent, session, labels, model, name);
    }

    Reserve request(Spend most, Duration timeToLive) {
        return new Reserve(
                orNull(agent),
                orNull(session),
                labels,
                orNull(model),
                orNull(tool),
                most.given(),
                timeToLive.toMillis(),
                null,
                null);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
