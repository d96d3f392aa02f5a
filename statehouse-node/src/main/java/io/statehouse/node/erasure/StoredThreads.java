package io.statehouse.node.erasure;

import io.statehouse.node.expiry.ThreadIds;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Walks the agents in which adapters may store conversations, on main.
 *
 * @param isReadable whether the caller may read a namespace; a position reveals the name of an agent
 */
record StoredThreads(StateMachine machine, StateView view, Predicate<String> isReadable) {
    private static final int PAGE_NAMES = 500;

    /**
     * Passes each agent to the visitor, with every conversation id that its name can stand for.
     *
     * @param after the agent after which to continue; null to begin
     * @return the agent after which the walk stopped because it was full, or null at the end
     */
    @Nullable
    Agent walk(@Nullable Agent after, BiConsumer<Agent, String> visitor, BooleanSupplier isFull) {
        String namespace = after == null ? nextNamespace(null) : after.namespace();
        String from = after == null ? null : after.id();
        while (namespace != null) {
            ListPage<String> page = isReadable.test(namespace)
                    ? view.agents(TimelineId.MAIN, namespace, page(from, PAGE_NAMES))
                    : new ListPage<>(List.of(), null);
            for (String id : page.items()) {
                Agent agent = new Agent(namespace, id);
                // Visiting a reserved agent with no id still counts as work.
                (LayerKeys.isOfLayer(agent) ? List.of("") : ThreadIds.candidates(id))
                        .forEach(candidate -> visitor.accept(agent, candidate));
                if (isFull.getAsBoolean()) {
                    return agent;
                }
            }
            from = page.next();
            namespace = from == null ? nextNamespace(namespace) : namespace;
        }
        return null;
    }

    /** Returns whether any of an agent's values may still be read, now or in its history. */
    boolean hasValues(Agent agent) {
        CommitTs floor = machine.retention(TimelineId.MAIN, agent.namespace()).floor();
        return machine.journal().next(agent, floor) != null
                || !view.keys(agent, page(null, 1)).items().isEmpty();
    }

    private @Nullable String nextNamespace(@Nullable String after) {
        List<String> next = view.namespaces(TimelineId.MAIN, page(after, 1)).items();
        return next.isEmpty() ? null : next.getFirst();
    }

    private static PageRequest page(@Nullable String after, int size) {
        return new PageRequest("", after, size, Long.MAX_VALUE);
    }
}
