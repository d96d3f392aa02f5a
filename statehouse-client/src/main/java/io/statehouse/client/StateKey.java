package io.statehouse.client;

import java.util.Locale;

/**
 * The full address of a value: a namespace, an agent and a key. An agent is any named group of keys.
 *
 * @param namespace the namespace, or empty for that of the client that uses this key
 * @param agentId the agent ID: any text of 1 to 1,024 UTF-8 bytes (the server's default limit)
 * @param key the key: any text of 1 to 1,024 UTF-8 bytes (the server's default limit)
 */
public record StateKey(String namespace, String agentId, String key) {
    /**
     * {@return a key in the namespace of whichever client uses it}
     *
     * @param agentId the agent ID: any text of 1 to 1,024 UTF-8 bytes (the server's default limit)
     * @param key the key: any text of 1 to 1,024 UTF-8 bytes (the server's default limit)
     */
    public static StateKey of(String agentId, String key) {
        return new StateKey("", agentId, key);
    }

    /**
     * {@return the key of an item in the list stored at this key}
     *
     * @param number the item's number, starting at 1
     */
    public StateKey item(long number) {
        return new StateKey(namespace, agentId, key + String.format(Locale.ROOT, "/%019d", number));
    }

    /** Returns this key, using the client's namespace if its own is empty. */
    StateKey in(String clientNamespace) {
        return namespace.isEmpty() ? new StateKey(clientNamespace, agentId, key) : this;
    }
}
