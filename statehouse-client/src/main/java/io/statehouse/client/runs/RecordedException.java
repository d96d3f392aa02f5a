package io.statehouse.client.runs;

/** Stands for the exception that a model or a tool threw in the recording, and has its message. */
public final class RecordedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecordedException(String message) {
        super(message);
    }
}
