package io.statehouse.node.audit;

import java.util.Locale;

/**
 * Separates allowed calls from denied ones, so that repeated denials cannot rotate out the entries of allowed calls.
 */
public enum AuditStream {
    ADMITTED,
    DENIED;

    String diskName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
