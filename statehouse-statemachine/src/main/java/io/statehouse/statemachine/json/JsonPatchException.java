package io.statehouse.statemachine.json;

/** Thrown when a patch is malformed or cannot be applied to a value. The value is unchanged. */
public final class JsonPatchException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Messages are truncated because they are stored with the reply, and a pointer may be as long as a value. */
    private static final int MESSAGE_CHARS_MAX = 500;

    public JsonPatchException(String message) {
        super(message.length() <= MESSAGE_CHARS_MAX ? message : message.substring(0, MESSAGE_CHARS_MAX) + " …");
    }
}
