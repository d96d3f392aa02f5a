package io.statehouse.node.config;

/** Thrown when the configuration is invalid, so that the node must not start. */
public final class ConfigException extends RuntimeException {
    public ConfigException(String message) {
        super(message);
    }

    ConfigException(String message, Throwable cause) {
        super(message, cause);
    }
}
