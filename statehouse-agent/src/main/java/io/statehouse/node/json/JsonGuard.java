package io.statehouse.node.json;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;

/**
 * Validates that input is exactly one well-formed JSON value, and preserves it byte for byte.
 *
 * <p>It uses the core's {@link JsonParser}, so the node never accepts a value that the core cannot parse.
 */
public final class JsonGuard {
    /** No deeper value has ever been accepted. */
    private static final int STORED_DEPTH_MAX = 1_000;

    private final int depthMax;

    public JsonGuard(int depthMax) {
        this.depthMax = depthMax;
    }

    /** Validates untrusted text, or throws a {@link ServiceException} that describes the problem. */
    public JsonBytes check(String field, byte[] utf8) {
        parse(field, utf8);
        return JsonBytes.ofTrusted(utf8);
    }

    /** Validates untrusted text and returns the parsed value. */
    public JsonNode parse(String field, byte[] utf8) {
        try {
            return JsonParser.parse(utf8, depthMax);
        } catch (JsonSyntaxException e) {
            requireDepth(utf8);
            throw Refusals.invalid(field, "not JSON: " + e.getMessage());
        }
    }

    /** Parses a value that was validated when it was written. */
    public static JsonNode stored(JsonBytes value) {
        try {
            return JsonParser.parse(value.utf8(), STORED_DEPTH_MAX);
        } catch (JsonSyntaxException e) {
            throw new IllegalStateException("a stored value is not JSON", e);
        }
    }

    /** Reports excessive nesting as a limit error, because the parser's own error does not name the limit. */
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
