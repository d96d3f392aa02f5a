package io.statehouse.node.erasure;

import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.statemachine.TimelineId;

/** The main timeline of a namespace, for reading the agent layer's state outside a method call. */
record MainKeyspace(String namespace, long clockMillis) implements Keyspace {
    @Override
    public TimelineId timeline() {
        return TimelineId.MAIN;
    }
}
