package io.statehouse.node.caller;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The W3C {@code traceparent} context, which identifies a request in the logs of every node that handles it.
 *
 * @param high the upper 64 bits of the trace id
 * @param low the lower 64 bits of the trace id
 * @param span the id of the requesting span
 * @param isSampled whether the caller records the trace
 */
public record Trace(long high, long low, long span, boolean isSampled) {
    /** The trace of work that no caller requested. */
    public static final Trace NONE = new Trace(0, 0, 0, false);

    private static final int LENGTH = 55;
    private static final int ID = 3;
    private static final int HALF = 16;
    private static final int SPAN = ID + 2 * HALF + 1;
    private static final int FLAGS = SPAN + HALF + 1;
    private static final HexFormat HEX = HexFormat.of();

    /** Parses the header; returns null if it is absent or malformed. */
    public static @Nullable Trace parse(@Nullable String traceparent) {
        if (traceparent == null
                || traceparent.length() < LENGTH
                || traceparent.charAt(ID - 1) != '-'
                || traceparent.charAt(SPAN - 1) != '-'
                || traceparent.charAt(FLAGS - 1) != '-'
                || traceparent.startsWith("ff")) {
            return null;
        }
        try {
            var trace = new Trace(
                    HexFormat.fromHexDigitsToLong(traceparent, ID, ID + HALF),
                    HexFormat.fromHexDigitsToLong(traceparent, ID + HALF, ID + 2 * HALF),
                    HexFormat.fromHexDigitsToLong(traceparent, SPAN, SPAN + HALF),
                    (HexFormat.fromHexDigits(traceparent, FLAGS, FLAGS + 2) & 1) != 0);
            return (trace.high | trace.low) == 0 || trace.span == 0 ? null : trace;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** The trace's id: 32 hexadecimal digits. */
    public String id() {
        return HEX.toHexDigits(high) + HEX.toHexDigits(low);
    }

    /** The span's id: 16 hexadecimal digits. */
    public String spanId() {
        return HEX.toHexDigits(span);
    }

    /** Returns the header value for downstream calls. */
    public String traceparent() {
        return "00-" + id() + "-" + spanId() + (isSampled ? "-01" : "-00");
    }

    @Override
    public String toString() {
        return equals(NONE) ? "none" : id();
    }
}
