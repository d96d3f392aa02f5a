package io.statehouse.node.error;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The failure of a call, with details for the caller. Never contains a stored value. */
public final class ServiceException extends RuntimeException {
    private final ErrorKind kind;
    private final Map<String, String> details;

    public ServiceException(ErrorKind kind, String message, Map<String, String> details) {
        this(kind, message, details, null);
    }

    public ServiceException(ErrorKind kind, String message, Map<String, String> details, @Nullable Throwable cause) {
        // No stack trace: this is a response to the caller, not a fault of this process.
        super(message, cause, false, false);
        this.kind = kind;
        this.details = Map.copyOf(details);
    }

    public ErrorKind kind() {
        return kind;
    }

    public Map<String, String> details() {
        return details;
    }

    /** Returns the message for the caller. */
    public String text() {
        String message = getMessage();
        return message == null ? kind.name() : message;
    }
}
