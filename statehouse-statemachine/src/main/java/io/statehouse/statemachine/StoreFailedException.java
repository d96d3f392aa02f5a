package io.statehouse.statemachine;

/**
 * Thrown when this replica's disk or state can no longer be trusted. The process must stop; other replicas continue.
 */
public final class StoreFailedException extends RuntimeException {
    public StoreFailedException(String message, Throwable cause) {
        super(message, cause);
    }

    public StoreFailedException(String message) {
        super(message);
    }
}
