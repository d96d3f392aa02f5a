package io.statehouse.client.runs;

import io.statehouse.client.Json;
import org.jspecify.annotations.Nullable;

/** The result of looking up a tool call whose outcome is unknown. */
public final class Finding {
    /** The side effect did not happen, so the tool may run. */
    public static final Finding NOT_DONE = new Finding(null, true);

    /** The outcome cannot be determined, so the run pauses. */
    public static final Finding UNKNOWN = new Finding(null, false);

    final @Nullable Json result;
    final boolean isNotDone;

    private Finding(@Nullable Json result, boolean isNotDone) {
        this.result = result;
        this.isNotDone = isNotDone;
    }

    /**
     * {@return the finding that the side effect happened}
     *
     * @param result the tool's result for the model: anything that {@link Json#of} accepts
     */
    public static Finding done(Object result) {
        return new Finding(Json.of(result), false);
    }
}
