package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Formats a value for a tool result: in full or, if it would fill the model's context, as a prefix and a reference. */
final class ShownValue {
    /** Larger values are truncated. */
    static final int BYTES_MAX = 16 << 10;

    /** A result ends after this many bytes of keys and values. */
    static final int ANSWER_BYTES_MAX = 64 << 10;

    private static final int START_BYTES = 1 << 10;

    /** Number of value prefixes that fill a result. */
    static final int STARTS_MAX = ANSWER_BYTES_MAX / START_BYTES;

    private ShownValue() {}

    /** Adds a key's value to a result. A null value means that the key is deleted. */
    static DocumentBuilder add(MethodCall call, DocumentBuilder to, Key key, @Nullable JsonBytes value) {
        if (value == null) {
            return to.with("forgotten", true);
        }
        if (value.size() <= BYTES_MAX && !value.isInParts()) {
            return to.with("value", DocumentBuilder.node(value));
        }
        byte[] start = call.start(key, value, START_BYTES);
        if (start.length > 0) {
            // Drop a truncated final character.
            to.with("start", new String(start, StandardCharsets.UTF_8).replaceFirst("\uFFFD$", ""));
        }
        to.with("bytes", value.size());
        return value.isInParts()
                ? to.with("more", "too large for a resource; statehousectl get prints all of it")
                : to.with("resource", ResourceUri.of(key))
                        .with(
                                "more",
                                "the resource has the current value; statehousectl get --version prints earlier ones");
    }
}
