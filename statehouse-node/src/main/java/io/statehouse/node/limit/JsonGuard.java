package io.statehouse.node.limit;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;

/**
 * Lets through exactly one JSON value that is well formed by the core's own rules. What passes is kept byte for byte.
 *
 * <p>The rules are those of {@link JsonParser}, so the edge never accepts what the core would stumble over.
 */
public final class JsonGuard {
    /** Deeper values have never been let in. */
    private static final int STORED_DEPTH_MAX = 1_000;

    private final int depthMax;

    public JsonGuard(int depthMax) {
        this.depthMax = depthMax;
    }

    /** Takes text from outside; a {@link ServiceException} names what is wrong with it. */
    public JsonBytes check(String field, byte[] utf8) {
        parse(field, utf8);
        return JsonBytes.ofTrusted(utf8);
    }

    /** The same, taken apart. */
    public JsonNode parse(String field, byte[] utf8) {
        try {
            return JsonParser.parse(utf8, depthMax);
        } catch (JsonSyntaxException e) {
            requireDepth(utf8);
            throw Refusals.invalid(field, "not JSON: " + e.getMessage());
        }
    }

    /** A value that was checked when it was written. */
    public static JsonNode stored(JsonBytes value) {
        try {
            return JsonParser.parse(value.utf8(), STORED_DEPTH_MAX);
        } catch (JsonSyntaxException e) {
            throw new IllegalStateException("a stored value is not JSON", e);
        }
    }

    /** The parser refuses what is too deep, too, and names no limit. */
    private void requireDepth(byte[] utf8) {
        int depth = 0;
        boolean isInString = false;
        for (int i = 0; i < utf8.length; i++) {
            switch (utf8[i]) {
                case '"' -> isInString = !isInString;
                case '\\' -> i += isInString ? 1 : 0;
                case '{', '[' -> depth += isInString ? 0 : 1;
                case '}', ']' -> depth -= isInString ? 0 : 1;
                default -> {}
            }
            if (depth > depthMax) {
                throw Refusals.limitExceeded("jsonDepthMax", depthMax, depth);
            }
        }
    }
}
