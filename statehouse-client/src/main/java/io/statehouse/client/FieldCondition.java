package io.statehouse.client;

/**
 * A server-side filter on a top-level field of the values in a listing.
 *
 * <p>Numbers are ordered by value and strings by their UTF-8 bytes; other types are unordered. A missing field matches
 * only {@link Comparison#NOT_EQUAL}. A value larger than 1 MiB never matches.
 *
 * @param field the name of a top-level field
 * @param comparison the comparison operator
 * @param value the JSON value to compare the field with
 */
public record FieldCondition(String field, Comparison comparison, Json value) {
    /** A comparison operator, with the field on the left. */
    public enum Comparison {
        /** The field equals the value. */
        EQUAL,
        /** The field differs from the value or is missing. */
        NOT_EQUAL,
        /** The field is less than the value. */
        LESS,
        /** The field is less than or equal to the value. */
        LESS_OR_EQUAL,
        /** The field is greater than the value. */
        GREATER,
        /** The field is greater than or equal to the value. */
        GREATER_OR_EQUAL
    }

    /**
     * {@return a condition that the field equals a value, regardless of JSON formatting}
     *
     * @param field the name of a top-level field
     * @param value the JSON value to compare the field with
     */
    public static FieldCondition equal(String field, Json value) {
        return new FieldCondition(field, Comparison.EQUAL, value);
    }
}
