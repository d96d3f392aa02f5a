package io.statehouse.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The provenance metadata recorded with a transaction's event. By default, the server limits its total size to 8 KiB.
 *
 * @param actor the person or program that made the change, or empty
 * @param traceId the trace ID, or empty
 * @param labels arbitrary name-value pairs, in insertion order
 */
public record Origin(String actor, String traceId, Map<String, String> labels) {
    /** An origin without an actor, a trace ID or labels. */
    public static final Origin NONE = new Origin("", "", Map.of());

    /** Creates an instance with immutable copies of the given collections. */
    public Origin {
        labels = labels.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(labels));
    }
}
