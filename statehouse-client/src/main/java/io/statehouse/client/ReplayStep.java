package io.statehouse.client;

import java.util.Map;

/**
 * An event and the agent's state immediately after it.
 *
 * @param event the event
 * @param state the entries in key order; this is a live view that the next step changes, so copy it to keep it
 */
public record ReplayStep(Event event, Map<String, Entry> state) {}
