package io.statehouse.proto.agent;

import java.util.Arrays;
import java.util.List;

/** The JSON type of a parameter or result, derived from its Java type. Codecs and generators walk it. */
public sealed interface Shape permits Shape.Scalar, Shape.Words, Shape.Raw, Shape.ListOf, Shape.MapOf, RecordShape {
    /** A type without parts. */
    enum Scalar implements Shape {
        STRING,
        BOOLEAN,
        /** A {@code long}. */
        INTEGER,
        /** A {@code BigInteger}. */
        BIG_INTEGER,
        /** A {@code BigDecimal}, written without an exponent. */
        DECIMAL,
        /** The result of a method that returns only {@code null}. */
        NULL
    }

    /** One of a fixed set of strings. */
    record Words(Class<?> type, List<Word> constants) implements Shape {
        public List<String> words() {
            return constants.stream().map(Word::word).toList();
        }
    }

    /**
     * A {@link RawJson}.
     *
     * @param alternatives the types that it can have; empty if it is any JSON value
     */
    record Raw(List<Shape> alternatives) implements Shape {}

    /** An array. */
    record ListOf(Shape item, boolean isItemNullable) implements Shape {}

    /** An object with arbitrary member names, in order. */
    record MapOf(Shape value) implements Shape {}

    /** Returns the shape of a type without type arguments. */
    static Shape of(Class<?> type) {
        if (type.isRecord()) {
            return RecordShape.of(type);
        }
        if (type.isEnum()) {
            return new Words(
                    type,
                    Arrays.stream(type.getEnumConstants()).map(Word.class::cast).toList());
        }
        return switch (type.getSimpleName()) {
            case "String" -> Scalar.STRING;
            case "boolean", "Boolean" -> Scalar.BOOLEAN;
            case "long", "Long" -> Scalar.INTEGER;
            case "BigInteger" -> Scalar.BIG_INTEGER;
            case "BigDecimal" -> Scalar.DECIMAL;
            case "RawJson" -> new Raw(List.of());
            default -> throw new IllegalArgumentException("the agent contract does not support " + type);
        };
    }
}
