package io.statehouse.client.runs;

import io.statehouse.client.Json;

/**
 * The result of a tool call.
 *
 * @param content the value that the model sees
 * @param status how the value was obtained
 */
public record ToolResult(Json content, Status status) {
    /** How a result was obtained. */
    public enum Status {
        /** The tool returned it. */
        OK,
        /** The arguments were invalid, or the tool threw an exception that its guard lists as a safe error. */
        ERROR,
        /** An earlier call or a reconciliation supplied it. */
        REUSED,
        /** The approval was refused or has expired. */
        REJECTED,
        /** The business key was already used with different arguments. */
        CONFLICT
    }
}
