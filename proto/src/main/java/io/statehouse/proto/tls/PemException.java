package io.statehouse.proto.tls;

import java.io.IOException;

/** Thrown when a file lacks the expected certificate or key. The message states the problem and the remedy. */
public final class PemException extends IOException {
    private static final long serialVersionUID = 1L;

    PemException(String message) {
        super(message);
    }

    PemException(String message, Throwable cause) {
        super(message, cause);
    }
}
