package io.statehouse.node.agent.method;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.TreeMap;

/** Hashes that identify requests and tool calls. They are stored, and do not depend on the order of members. */
public final class IdempotencyKey {
    /** 128 bits. */
    public static final int HASH_DIGITS = 32;

    private IdempotencyKey() {}

    /** Returns the hash by which a retry of a call is recognized. */
    public static String ofParams(JsonNode params) {
        return HexFormat.of().formatHex(JsonWriter.sortedSha256(params), 0, HASH_DIGITS / 2);
    }

    /** Like {@link #ofParams}, for a request that is not JSON. */
    public static String ofBytes(byte[] request) {
        return HexFormat.of().formatHex(Sha256.of(request), 0, HASH_DIGITS / 2);
    }

    /** Returns a fixed-length hash of a key. */
    public static String hash(String key) {
        return HexFormat.of().formatHex(Sha256.of(key.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the canonical form of a value, with sorted members and normalized numbers. */
    public static JsonNode canonical(String field, JsonNode node) {
        if (node instanceof JsonObject object) {
            TreeMap<String, JsonNode> sorted = new TreeMap<>();
            object.members().forEach((name, value) -> sorted.put(name, canonical(field, value)));
            return new JsonObject(sorted);
        }
        if (node instanceof JsonArray array) {
            return new JsonArray(
                    array.items().stream().map(item -> canonical(field, item)).toList());
        }
        return node instanceof JsonNumber number ? canonical(field, number) : node;
    }

    private static JsonNumber canonical(String field, JsonNumber number) {
        try {
            BigDecimal value = new BigDecimal(number.text()).stripTrailingZeros();
            return new JsonNumber(value.signum() == 0 ? "0" : value.toString());
        } catch (ArithmeticException | NumberFormatException e) {
            throw Refusals.invalid(field, "holds a number with an exponent beyond " + Integer.MAX_VALUE);
        }
    }
}
