package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.HoldContract;
import org.jspecify.annotations.Nullable;

/** Builds the stored explanation of a hold or a cancellation. */
final class StopNotes {
    private StopNotes() {}

    static DocumentBuilder of(MethodCall call, @Nullable String by, @Nullable String reason) {
        requireShort("by", by);
        requireShort("reason", reason);
        String author = call.rights().author("by", by);
        return DocumentBuilder.empty()
                .with("by", author.isEmpty() ? by : author)
                .with("reason", reason);
    }

    static void requireShort(String name, @Nullable String text) {
        if (text != null && text.length() > HoldContract.TEXT_CHARS_MAX) {
            throw Refusals.invalid(
                    name, "has " + text.length() + " characters; the limit is " + HoldContract.TEXT_CHARS_MAX);
        }
    }
}
