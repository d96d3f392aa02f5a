package io.statehouse.memory;

import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import java.util.List;
import java.util.Map;

/**
 * An adapter's declaration of its threads to idle expiry. It is written in each commit that writes a thread's head.
 *
 * @param adapter the adapter's name
 * @param head the key that exists for as long as a thread does
 * @param keys the patterns of a thread's keys, in the order in which they are deleted
 */
public record ThreadMarker(String adapter, String head, List<String> keys) {
    /** Copies the patterns. */
    public ThreadMarker {
        keys = List.copyOf(keys);
    }

    /**
     * {@return the key of a thread's marker}
     *
     * @param agent the agent that stores the thread
     */
    public StateKey key(String agent) {
        return StateKey.of(agent, "0/statehouse-thread/" + adapter);
    }

    /**
     * {@return the marker's value}
     *
     * @param isPending whether the thread has a next step, and so must not expire
     */
    public Json value(boolean isPending) {
        return Json.of(
                isPending ? Map.of("head", head, "keys", keys, "pending", true) : Map.of("head", head, "keys", keys));
    }
}
