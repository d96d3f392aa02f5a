package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.statehouse.proto.file.Checksums;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the digests of JSON values that all clients agree on. */
final class Digests {
    private static final int DIGEST_BYTES = 12;

    /** The digests of a message with the mask, with {@link Masker#shallow} and without a mask. */
    record OfMessage(String masked, String shallow, String real) {
        /** A message that release 0.2 recorded keeps its digest, so that its turn can be resumed. */
        String in(Log log) {
            return log.carrier(shallow) == null ? masked : shallow;
        }
    }

    private Digests() {}

    /** Returns the first 96 bits of the SHA-256 of the canonical form, in hexadecimal. */
    static String of(JsonElement value) {
        return ofText(canonical(value));
    }

    static String ofList(@Nullable Object... elements) {
        return of(Trees.of(Arrays.asList(elements)));
    }

    static String ofText(String text) {
        return HexFormat.of()
                .formatHex(Checksums.sha256().digest(text.getBytes(StandardCharsets.UTF_8)), 0, DIGEST_BYTES);
    }

    /** Returns the RFC 8785 form of a value, except that integers keep all their digits. */
    static String canonical(JsonElement value) {
        if (value instanceof JsonObject object) {
            return object.keySet().stream()
                    .sorted()
                    .map(name -> quoted(name) + ":" + canonical(object.get(name)))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof JsonArray array) {
            return array.asList().stream().map(Digests::canonical).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof JsonPrimitive primitive && !primitive.isBoolean()) {
            return primitive.isString() ? quoted(primitive.getAsString()) : number(primitive.getAsString());
        }
        return value.toString();
    }

    private static String quoted(String text) {
        var out = new StringBuilder("\"");
        text.codePoints().forEach(point -> {
            int named = "\"\\\b\f\n\r\t".indexOf(point);
            if (named >= 0) {
                out.append('\\').append("\"\\bfnrt".charAt(named));
            } else if (point < ' ' || Character.getType(point) == Character.SURROGATE) {
                out.append("\\u").append(HexFormat.of().toHexDigits((char) point));
            } else {
                out.appendCodePoint(point);
            }
        });
        return out.append('"').toString();
    }

    /** Formats a number as ECMAScript does. */
    private static String number(String text) {
        double value = Double.parseDouble(text);
        if (value == 0) {
            return "0";
        }
        if (text.matches("-?[0-9]+") || Double.isInfinite(value)) {
            return text;
        }
        BigDecimal shortest = shortest(value);
        if (Math.abs(value) >= 1e-6 && Math.abs(value) < 1e21) {
            return shortest.toPlainString();
        }
        int exponent = shortest.precision() - shortest.scale() - 1;
        return shortest.scaleByPowerOfTen(-exponent).toPlainString() + (exponent < 0 ? "e" : "e+") + exponent;
    }

    /** {@link Double#toString} returns the shortest digits only from Java 19. */
    private static BigDecimal shortest(double value) {
        for (int digits = 1; ; digits++) {
            BigDecimal rounded = new BigDecimal(value).round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (Double.parseDouble(rounded.toString()) == value) {
                return rounded.stripTrailingZeros();
            }
        }
    }
}
