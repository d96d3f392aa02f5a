package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;

/**
 * The amounts of a usage sum, or a change to them.
 *
 * @param estimated the part of {@code total} that is an estimate
 */
record Charge(UnitAmounts total, UnitAmounts estimated) {
    static final Charge NONE = exact(UnitAmounts.NOTHING);
    static final String ESTIMATED = "estimated";

    static Charge exact(UnitAmounts amounts) {
        return new Charge(amounts, UnitAmounts.NOTHING);
    }

    static Charge estimate(UnitAmounts amounts) {
        return new Charge(amounts, amounts);
    }

    static Charge parse(JsonNode sum) {
        return sum instanceof JsonNode.JsonObject
                ? new Charge(
                        UnitAmounts.parse(sum),
                        UnitAmounts.parse(DocumentBuilder.of(sum).node(ESTIMATED)))
                : NONE;
    }

    Charge plus(Charge other) {
        return new Charge(total.plus(other.total), estimated.plus(other.estimated));
    }

    boolean isZero() {
        return total.isZero() && estimated.isZero();
    }

    /** Returns the write that adds this to a sum, unless it would change nothing. */
    List<KeyOperation> addTo(Key sum) {
        DocumentBuilder amounts = DocumentBuilder.of(total.toNode());
        if (!estimated.isZero()) {
            amounts.with(ESTIMATED, estimated.toNode());
        }
        return isZero() ? List.of() : List.of(new KeyOperation.Edit(sum, KeyOperation.Change.ADD, amounts.toJson()));
    }
}
