package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import io.statehouse.client.Json;

/** For bindings: the text that is recorded in place of a value that cannot be. A response with one is never reused. */
public final class Placeholders {
    private static final String PREFIX = "[not recorded: ";

    private Placeholders() {}

    /**
     * Logs that a value is not recorded.
     *
     * @param reason the reason, which must not quote the value or an exception's message
     * @return the placeholder
     */
    public static String of(String reason) {
        Journals.LOG.log(System.Logger.Level.WARNING, "a value is not recorded: " + reason);
        return PREFIX + reason + "]";
    }

    /**
     * {@return whether a recorded value has a placeholder, and so must not be sent to a model}
     *
     * @param value the value
     */
    public static boolean occurIn(Json value) {
        return occurIn(Trees.of(value));
    }

    static boolean occurIn(JsonElement value) {
        return value.toString().contains('"' + PREFIX);
    }
}
