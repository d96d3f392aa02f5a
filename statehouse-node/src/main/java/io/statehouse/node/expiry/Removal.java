package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects one conditional commit of a sweep. */
final class Removal {
    private static final CommitOrigin ORIGIN = new CommitOrigin(
            "statehouse", "", List.of(new CommitOrigin.Label(CommitSource.METHOD_LABEL, "idle_expiry")));

    private final StateView view;
    private final Supplier<TxnId> ids;
    private final Set<KeyOperation> operations = new LinkedHashSet<>();
    private final Set<CommitCondition> conditions = new LinkedHashSet<>();
    private int conversations;
    private @Nullable TxnId id;

    Removal(IdleState state) {
        this.view = state.view();
        this.ids = state.ids();
    }

    void requireUnchanged(Agent agent) {
        conditions.add(new CommitCondition.AgentUnchangedSince(agent, view.at()));
    }

    void requireUnchanged(Key key) {
        conditions.add(Keys.unchanged(key, view.find(key)));
    }

    void delete(Key key) {
        operations.add(new KeyOperation.Delete(key));
    }

    /** Deletes a key if it has a value, on the condition that it is unchanged. */
    void deleteUnchanged(Key key) {
        if (Keys.hasValue(view, key)) {
            requireUnchanged(key);
            delete(key);
        }
    }

    void put(Key key, JsonNode value) {
        operations.add(new KeyOperation.Put(key, JsonWriter.write(value)));
    }

    TxnId id() {
        if (id == null) {
            id = ids.get();
        }
        return id;
    }

    void countConversation() {
        conversations++;
    }

    /** Returns the number of sessions and threads that end with this commit. */
    int conversations() {
        return conversations;
    }

    boolean isEmpty() {
        return operations.isEmpty();
    }

    int size() {
        return Math.max(operations.size(), conditions.size());
    }

    /** A long thread uses the higher limits of a merge, so that it too is deleted atomically. */
    CommitTransaction transaction() {
        boolean isLarge = size() > Limits.DEFAULT.transactionOperationsMax();
        return new CommitTransaction(
                id(), List.copyOf(operations), List.copyOf(conditions), List.of(), ORIGIN, isLarge);
    }
}
