package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** What a tool shows of a value: all of it, or, of one that would fill the model's memory, how it begins and where the rest is. */
final class ShownValue {
    /** Longer ones are cut. */
    static final int BYTES_MAX = 16 << 10;

    /** After so many bytes of keys and values an answer ends. */
    static final int ANSWER_BYTES_MAX = 64 << 10;

    private static final int START_BYTES = 1 << 10;

    /** So many beginnings fill an answer. */
    static final int STARTS_MAX = ANSWER_BYTES_MAX / START_BYTES;

    private ShownValue() {}

    /** Adds the value of a key; null = it has none. */
    static DocumentBuilder add(MethodCall call, DocumentBuilder to, Key key, @Nullable JsonBytes value) {
        if (value == null) {
            return to.with("forgotten", true);
        }
        if (value.size() <= BYTES_MAX && !value.isInParts()) {
            return to.with("value", DocumentBuilder.node(value));
        }
        byte[] start = call.start(key, value, START_BYTES);
        if (start.length > 0) {
            // A character that was cut in two is left out.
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
