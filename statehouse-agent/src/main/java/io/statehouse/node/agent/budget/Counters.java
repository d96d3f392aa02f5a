package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored sums of an account, or a change to them. They share one key, so one add changes all and one condition bounds them.
 *
 * @param spent includes the prepaid reservations
 * @param held the other open reservations, and those that have expired since the last recount
 * @param recounts how often {@code held} was corrected from the places; it is valid only after the first time
 */
record Counters(UnitAmounts spent, UnitAmounts held, long recounts) {
    private static final String HELD = "held_";
    private static final String RECOUNTS = "recounts";

    /** Returns whether all members keep {@code held} up to date. */
    static boolean areKept(MethodCall call) {
        return call.featureLevel() >= FeatureLevel.SUM_CONDITIONS;
    }

    static Counters read(StateView view, Key key) {
        StoredEntry entry = view.find(key);
        JsonNode sums =
                entry == null || entry.value() == null ? DocumentBuilder.NULL : DocumentBuilder.node(entry.value());
        return new Counters(
                UnitAmounts.parse(sums),
                UnitAmounts.parse(sums, HELD),
                sums instanceof JsonNode.JsonObject ? DocumentBuilder.of(sums).number(RECOUNTS) : 0);
    }

    /** Returns whether the sums prove that a request is within the limits. If they do not, only the {@link Balance} can tell. */
    boolean admit(UnitAmounts requested, UnitAmounts limits) {
        return recounts > 0
                && limits.less(spent).less(held).amounts().entrySet().stream()
                        .allMatch(left -> requested.has(left.getKey())
                                && requested.get(left.getKey()).compareTo(left.getValue()) <= 0);
    }

    /** Returns the condition that nobody has recounted since these sums were read, so that a correction is applied once. */
    CommitCondition notRecounted(Key key) {
        return new CommitCondition.SumAtMost(key, List.of(RECOUNTS), Long.toString(recounts));
    }

    /** Returns the conditions that the stored sums stay within the limits when this change is added. */
    List<CommitCondition> fitsInto(Key key, UnitAmounts limits) {
        List<CommitCondition> conditions = new ArrayList<>();
        limits.less(spent)
                .less(held)
                .amounts()
                .forEach((unit, max) -> conditions.add(new CommitCondition.SumAtMost(
                        key, List.of(unit.word(), HELD + unit.word()), UnitAmounts.text(max))));
        return conditions;
    }

    /** Returns the write that adds this change to the stored sums, unless it is zero. */
    List<KeyOperation> addTo(Key key) {
        if (spent.isZero() && held.isZero() && recounts == 0) {
            return List.of();
        }
        DocumentBuilder amounts = spent.isZero() ? DocumentBuilder.empty() : DocumentBuilder.of(spent.toNode());
        if (!held.isZero()) {
            held.amounts()
                    .forEach((unit, amount) ->
                            amounts.with(HELD + unit.word(), new JsonNode.JsonNumber(UnitAmounts.text(amount))));
        }
        if (recounts != 0) {
            amounts.with(RECOUNTS, recounts);
        }
        return List.of(new KeyOperation.Edit(key, KeyOperation.Change.ADD, amounts.toJson()));
    }
}
