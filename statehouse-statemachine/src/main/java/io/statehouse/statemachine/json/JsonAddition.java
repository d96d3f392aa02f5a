package io.statehouse.statemachine.json;

import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Adds the numbers at matching paths of two values with exact decimal arithmetic: 1,000 times 0.001 is 1.000. */
public final class JsonAddition {
    private JsonAddition() {}

    /** The path of an amount. It is converted to a JSON pointer only for error messages. */
    private record Place(@Nullable Place above, String name) {
        private static final Place ROOT = new Place(null, "");

        private JsonPointer pointer() {
            return above == null ? JsonPointer.ROOT : above.pointer().child(name);
        }

        @Override
        public String toString() {
            return pointer().toString();
        }
    }

    /**
     * Returns the target with each amount added to the number at the same path. A missing number counts as zero.
     *
     * @param target null if there is no value yet
     * @param amounts a number, or an object of amounts
     * @param digitsMax the most digits of any number, integer and fraction together
     */
    public static JsonNode add(@Nullable JsonNode target, JsonNode amounts, int digitsMax) throws JsonPatchException {
        return add(target, amounts, Place.ROOT, digitsMax);
    }

    /** Returns {@code from} with each amount subtracted from the number at the same path. */
    public static JsonNode subtract(JsonNode from, JsonNode amounts, int digitsMax) throws JsonPatchException {
        return add(from, negated(amounts), digitsMax);
    }

    private static JsonNode negated(JsonNode amounts) {
        if (amounts instanceof JsonNumber number) {
            return new JsonNumber(number.text().startsWith("-") ? number.text().substring(1) : "-" + number.text());
        }
        if (!(amounts instanceof JsonObject object)) {
            return amounts;
        }
        var members = new ObjectMembers();
        object.members().forEach((name, value) -> members.set(name, negated(value)));
        return new JsonObject(members);
    }

    private static JsonNode add(@Nullable JsonNode target, JsonNode amounts, Place at, int digitsMax)
            throws JsonPatchException {
        if (amounts instanceof JsonObject object) {
            return addAll(target, object, at, digitsMax);
        }
        if (!(amounts instanceof JsonNumber amount)) {
            throw new JsonPatchException("an amount at '" + at + "' is neither a number nor an object of amounts");
        }
        if (target == null) {
            return new JsonNumber(decimal(amount, at, digitsMax).toPlainString());
        }
        if (!(target instanceof JsonNumber number)) {
            throw new JsonPatchException("there is no number to add to at '" + at + "'");
        }
        if (isCount(number, digitsMax) && isCount(amount, digitsMax)) {
            return new JsonNumber(Long.toString(Long.parseLong(number.text()) + Long.parseLong(amount.text())));
        }
        BigDecimal sum = decimal(number, at, digitsMax).add(decimal(amount, at, digitsMax));
        return new JsonNumber(bounded(sum, at, digitsMax).toPlainString());
    }

    private static JsonNode addAll(@Nullable JsonNode target, JsonObject amounts, Place at, int digitsMax)
            throws JsonPatchException {
        if (target != null && !(target instanceof JsonObject)) {
            throw new JsonPatchException("there is no object to add to at '" + at + "'");
        }
        var members = target instanceof JsonObject object ? new ObjectMembers(object.members()) : new ObjectMembers();
        ObjectMembers added = amounts.ordered();
        for (int i = 0; i < added.size(); i++) {
            String name = added.name(i);
            members.set(name, add(members.get(name), added.value(i), new Place(at, name), digitsMax));
        }
        return new JsonObject(members);
    }

    /** Detects the common case of a small whole number. The sum of two fits a long and the digit limit. */
    private static boolean isCount(JsonNumber number, int digitsMax) {
        return number.isWhole() && number.text().length() < digitsMax;
    }

    private static BigDecimal decimal(JsonNumber number, Place at, int digitsMax) throws JsonPatchException {
        try {
            return bounded(new BigDecimal(number.text()), at, digitsMax);
        } catch (NumberFormatException e) {
            throw tooLong(at, digitsMax);
        }
    }

    /** Checks the digit limit before the number is expanded: a short text such as 1e999999999 has very many digits. */
    private static BigDecimal bounded(BigDecimal number, Place at, int digitsMax) throws JsonPatchException {
        long fraction = Math.max(0L, number.scale());
        long whole = Math.max(0L, (long) number.precision() - number.scale());
        if (whole + fraction > digitsMax) {
            throw tooLong(at, digitsMax);
        }
        return number;
    }

    private static JsonPatchException tooLong(Place at, int digitsMax) {
        return new JsonPatchException("the number at '" + at + "' has more than " + digitsMax + " digits");
    }
}
