package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.json.JsonAddition;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.json.JsonSyntaxException;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Evaluates {@link CommitCondition.SumAtMost}. */
final class SumBounds {
    private SumBounds() {}

    /** The condition fails if the value is not an object, or has a field that an add would refuse. */
    static boolean holds(CommitCondition.SumAtMost bound, @Nullable JsonBytes value, Limits limits) {
        if (value != null && value.isInParts()) {
            return false;
        }
        try {
            JsonNode stored =
                    value == null ? JsonNode.JsonObject.EMPTY : JsonParser.parse(value.utf8(), limits.jsonDepthMax());
            if (!(stored instanceof JsonNode.JsonObject object)) {
                return false;
            }
            JsonNode sum = new JsonNode.JsonNumber("0");
            for (String field : bound.fields()) {
                sum = JsonAddition.add(object.members().get(field), sum, Limits.DECIMAL_DIGITS_MAX);
            }
            return new BigDecimal(((JsonNode.JsonNumber) sum).text()).compareTo(new BigDecimal(bound.max())) <= 0;
        } catch (JsonSyntaxException | JsonPatchException e) {
            return false;
        }
    }
}
