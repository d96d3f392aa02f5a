package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.List;

/**
 * The filter of a watch.
 *
 * @param agent empty for every agent of the namespace
 */
public record WatchScope(String namespace, String agent, String keyPrefix) {

    public boolean holds(Key key) {
        return key.agent().namespace().equals(namespace)
                && (agent.isEmpty() || key.agent().id().equals(agent))
                && key.name().startsWith(keyPrefix);
    }

    /** Returns the matching events, in order. */
    public List<KeyEvent> cut(List<KeyEvent> events) {
        return events.stream().filter(event -> holds(event.key())).toList();
    }
}
