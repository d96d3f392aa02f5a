package io.statehouse.client.runs;

/** Thrown during a rerun in place of a model's or a tool's recorded exception, with the same message. */
public final class RecordedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecordedException(String message) {
        super(message);
    }
}
