package io.statehouse.cli.output;

/** Standard output cannot be written any more. */
public final class UnwrittenException extends RuntimeException {
    private static final long serialVersionUID = 1L;
}
