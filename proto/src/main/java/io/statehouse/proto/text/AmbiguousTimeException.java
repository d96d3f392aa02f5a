package io.statehouse.proto.text;

import java.time.DateTimeException;

/** Thrown when a well-formed time does not denote exactly one instant. The message says how to write it instead. */
public final class AmbiguousTimeException extends DateTimeException {
    private static final long serialVersionUID = 1L;

    AmbiguousTimeException(String message) {
        super(message);
    }
}
