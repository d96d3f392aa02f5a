package io.statehouse.statemachine.json;

import java.math.BigInteger;

/**
 * A normalized JSON number: sign, significant digits without leading or trailing zeros, and a power of ten. Equal
 * numbers are equal records. The exponent is never expanded, so it may be arbitrarily large.
 */
record Decimal(boolean isNegative, String digits, BigInteger exponent) implements Comparable<Decimal> {
    private static final Decimal ZERO = new Decimal(false, "", BigInteger.ZERO);

    static Decimal of(String text) {
        boolean isNegative = text.startsWith("-");
        int start = isNegative ? 1 : 0;
        int letter = Math.max(text.indexOf('e'), text.indexOf('E'));
        int exponentAt = letter < 0 ? text.length() : letter;
        String mantissa = text.substring(start, exponentAt);
        int point = mantissa.indexOf('.');
        int fractionLength = point < 0 ? 0 : mantissa.length() - point - 1;
        String all = point < 0 ? mantissa : mantissa.substring(0, point) + mantissa.substring(point + 1);

        int first = 0;
        while (first < all.length() && all.charAt(first) == '0') {
            first++;
        }
        int last = all.length();
        while (last > first && all.charAt(last - 1) == '0') {
            last--;
        }
        if (first == last) {
            return ZERO;
        }
        BigInteger written =
                exponentAt == text.length() ? BigInteger.ZERO : new BigInteger(text.substring(exponentAt + 1));
        BigInteger exponent = written.add(BigInteger.valueOf((long) all.length() - last - fractionLength));
        return new Decimal(isNegative, all.substring(first, last), exponent);
    }

    @Override
    public int compareTo(Decimal other) {
        if (isNegative != other.isNegative) {
            return isNegative ? -1 : 1;
        }
        int size = compareSize(other);
        return isNegative ? -size : size;
    }

    private int compareSize(Decimal other) {
        if (digits.isEmpty() || other.digits.isEmpty()) {
            return Boolean.compare(!digits.isEmpty(), !other.digits.isEmpty());
        }
        int power = exponent.add(BigInteger.valueOf(digits.length()))
                .compareTo(other.exponent.add(BigInteger.valueOf(other.digits.length())));
        return power != 0 ? power : digits.compareTo(other.digits);
    }
}
