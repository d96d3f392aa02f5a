package io.statehouse.statemachine;

/**
 * Thrown when the text of a value in parts is requested whole. A caller that can stream should read the parts instead.
 */
public final class ValueInPartsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long bytes;

    ValueInPartsException(long bytes) {
        super("the value has " + bytes + " bytes and is kept in parts");
        this.bytes = bytes;
    }

    public long bytes() {
        return bytes;
    }
}
