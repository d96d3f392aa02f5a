package io.statehouse.statemachine.json;

/** Thrown when text is not acceptable JSON. It reports the reason and the byte offset. */
public final class JsonSyntaxException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;
    private final int offset;

    JsonSyntaxException(String reason, int offset) {
        super(reason + " at byte " + offset);
        this.reason = reason;
        this.offset = offset;
    }

    public String reason() {
        return reason;
    }

    public int offset() {
        return offset;
    }
}
