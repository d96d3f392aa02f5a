package io.statehouse.node.agent.compound;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.ReservedAgents;
import io.statehouse.node.reserved.ToolResultPieces;
import io.statehouse.proto.agent.BudgetContract;
import io.statehouse.proto.agent.GuardContract;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells from the items of one request, in order, which can never share its commit, whatever the state. */
final class ItemRules {
    /** The steps of a run. None of them is audited, and each takes effect in its first commit. */
    private static final List<String> METHODS = List.of(
            RunContract.RECORD.name(),
            BudgetContract.RESERVE.name(),
            BudgetContract.SETTLE.name(),
            BudgetContract.RELEASE.name(),
            GuardContract.BEGIN.name(),
            GuardContract.FINISH.name(),
            RunLifecycleContract.RELEASE.name());

    /** A retried claim may be decided again in a later commit, and the ends of runs are ordered by their commits. */
    private static final Set<String> LAST = Set.of(GuardContract.BEGIN.name(), RunLifecycleContract.RELEASE.name());

    private final String callerName;
    private @Nullable String last;
    private String session = "";

    ItemRules(String callerName) {
        this.callerName = callerName;
    }

    /** Returns why the next item, a method call, cannot share the commit, or null. Throws if no request may contain it. */
    @Nullable
    String obstacle(String method, Params params) {
        if (!METHODS.contains(method)) {
            throw Refusals.invalid("items", method + " cannot be one; the methods are " + String.join(", ", METHODS));
        }
        DocumentBuilder given = DocumentBuilder.of(params.toNode());
        if (given.has("wait_ms")) {
            throw Refusals.invalid("wait_ms", "an item cannot wait; send it by itself");
        }
        if (last != null) {
            return "it follows " + last;
        }
        last = LAST.contains(method) ? method : null;
        JsonNode record = given.node("record");
        String own = (record instanceof JsonNode.JsonObject ? DocumentBuilder.of(record) : given).text("session_id");
        session = session.isEmpty() ? own : session;
        // Erasure attributes the other keys of a commit to its one session.
        return own.isEmpty() || own.equals(session) ? null : "it belongs to another session";
    }

    /** Returns why the next item, a transaction, cannot share the commit, or null. */
    @Nullable
    String obstacle(CommitTransaction transaction) {
        CommitOrigin origin = transaction.origin();
        if (last != null) {
            return "it follows " + last;
        }
        if (transaction.operations().isEmpty()) {
            return "it writes nothing";
        }
        if (!origin.labels().isEmpty() || !origin.traceId().isEmpty()) {
            return "it has labels or a trace id";
        }
        // The commit of a method must name the token that called it.
        if (!(origin.actor().isEmpty() || callerName.isEmpty() || origin.actor().equals(callerName))) {
            return "its actor is not the caller";
        }
        // The shared commit has the rights of a method.
        if (transaction.operations().stream()
                .anyMatch(operation ->
                        ReservedAgents.contains(operation.key().agent().id())
                                || ToolResultPieces.mayChange(operation))) {
            return "it writes to the agent layer";
        }
        if (transaction.operations().stream().anyMatch(KeyOperation.DeletePrefix.class::isInstance)) {
            return "it deletes by prefix";
        }
        Stream<Key> keys = Stream.of(
                        transaction.operations().stream().map(KeyOperation::key),
                        transaction.conditions().stream().map(CommitCondition::key),
                        transaction.readSet().stream().map(RecordedRead::key))
                .flatMap(some -> some);
        return keys.allMatch(key -> key.agent().timeline().equals(TimelineId.MAIN)) ? null : "it uses a timeline";
    }
}
