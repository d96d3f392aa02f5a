package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.TxnId;
import java.util.HexFormat;

/** Extracts the creation time from an id that starts with a version 7 UUID. Any suffix is ignored. */
final class TimedId {
    static final long UNKNOWN = Long.MIN_VALUE;

    /** Every x is a hexadecimal digit, v one of 8, 9, a and b. */
    private static final String SHAPE = "xxxxxxxx-xxxx-7xxx-vxxx-xxxxxxxxxxxx";

    /** The end of the timestamp, which is the digits before the second dash. */
    private static final int TIME_END = 13;

    private static final int BITS_PER_DIGIT = 4;

    private TimedId() {}

    static long madeAtMillis(TxnId id) {
        String text = id.value();
        if (text.length() < SHAPE.length()) {
            return UNKNOWN;
        }
        long millis = 0;
        for (int index = 0; index < SHAPE.length(); index++) {
            char shape = SHAPE.charAt(index);
            char actual = text.charAt(index);
            if (!fits(shape, actual)) {
                return UNKNOWN;
            }
            if (shape == 'x' && index < TIME_END) {
                millis = millis << BITS_PER_DIGIT | HexFormat.fromHexDigit(actual);
            }
        }
        return millis;
    }

    private static boolean fits(char shape, char actual) {
        return switch (shape) {
            case 'x' -> HexFormat.isHexDigit(actual);
            case 'v' -> "89abAB".indexOf(actual) >= 0;
            default -> shape == actual;
        };
    }
}
