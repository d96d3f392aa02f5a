package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.state.StoredEntry;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Moves a condition from after the operations of a draft to before them, where a commit checks it.
 *
 * <p>For example, a draft adds 2 to a counter, and the next decision requires that counter to be at most 10. The commit
 * requires it to be at most 8. Requiring the counter's version would also be right, but would conflict with every other add.
 */
final class DraftConditions {
    private DraftConditions() {}

    /** Returns conditions on the draft's base that imply one which holds in the draft. */
    static List<CommitCondition> before(CommitCondition condition, DraftView draft) {
        if (condition instanceof CommitCondition.AgentUnchangedSince) {
            throw new DraftException("a condition on a whole agent cannot be drafted");
        }
        Key key = condition.key();
        List<KeyOperation> operations = draft.operationsOn(key);
        if (condition instanceof CommitCondition.UnchangedSince && draft.writes(key)) {
            throw new DraftException("the number of a draft's commit is not known");
        }
        // Even a version depends on it, because a later operation may be skipped.
        if (operations.stream().anyMatch(operation -> operation.lifetime() instanceof Lifetime.Until)) {
            throw new DraftException("a deadline may pass before the commit");
        }
        Key list = draft.appendedList(key);
        if (list != null) {
            // Which item an append writes depends on the length of its list.
            List<CommitCondition> both = new ArrayList<>(unchanged(list, draft.base()));
            both.addAll(unchanged(key, draft.base()));
            return Collections.unmodifiableList(both);
        }
        if (operations.isEmpty()) {
            return List.of(condition);
        }
        boolean isOnValue = !(condition instanceof CommitCondition.VersionEquals);
        if (isOnValue && operations.stream().anyMatch(DraftConditions::replacesValue)) {
            return List.of();
        }
        if (condition instanceof CommitCondition.SumAtMost bound
                && operations.stream().allMatch(DraftConditions::isAdd)) {
            return List.of(lowered(bound, operations));
        }
        return unchanged(key, draft.base());
    }

    /** A value can expire before a delete gives the key a new version. */
    private static List<CommitCondition> unchanged(Key key, StateView base) {
        StoredEntry entry = base.find(key);
        var version = new CommitCondition.VersionEquals(key, entry == null ? 0 : entry.version());
        return entry == null || entry.isTombstone() || entry.expiresMillis() == 0
                ? List.of(version)
                : List.of(version, new CommitCondition.Exists(key));
    }

    private static boolean replacesValue(KeyOperation operation) {
        return operation instanceof KeyOperation.Put || operation instanceof KeyOperation.Delete;
    }

    private static boolean isAdd(KeyOperation operation) {
        return operation instanceof KeyOperation.Edit edit && edit.change() == KeyOperation.Change.ADD;
    }

    private static CommitCondition lowered(CommitCondition.SumAtMost bound, List<KeyOperation> adds) {
        try {
            BigDecimal max = new BigDecimal(bound.max());
            for (KeyOperation add : adds) {
                byte[] argument = ((KeyOperation.Edit) add).argument().utf8();
                if (JsonParser.parse(argument, Limits.DEFAULT.jsonDepthMax()) instanceof JsonNode.JsonObject amounts) {
                    for (String field : bound.fields()) {
                        if (amounts.members().get(field) instanceof JsonNode.JsonNumber amount) {
                            max = max.subtract(new BigDecimal(amount.text()));
                        }
                    }
                }
            }
            return new CommitCondition.SumAtMost(bound.key(), bound.fields(), max.toPlainString());
        } catch (JsonSyntaxException | IllegalArgumentException e) {
            throw new DraftException("the bound of a sum has too many digits");
        }
    }
}
