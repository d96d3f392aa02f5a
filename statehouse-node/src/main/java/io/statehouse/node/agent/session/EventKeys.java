package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;

/** The keys of an event session: each session is an agent, so that its history is that of one agent. */
record EventKeys(Agent agent) {
    static EventKeys of(MethodCall ask, String sessionId) {
        return new EventKeys(ask.agent(LayerKeys.SESSION + sessionId));
    }

    /** The list of all event sessions of the namespace. */
    static Key catalogue(MethodCall ask) {
        return ask.agent(LayerKeys.SESSION_CATALOGUE).key("all");
    }

    Key session() {
        return agent.key(LayerKeys.SESSION_DOCUMENT);
    }

    /** The list of its events. */
    Key events() {
        return agent.key(LayerKeys.EVENTS);
    }

    Key totals() {
        return agent.key(LayerKeys.TOTALS);
    }

    /** What one model, tool or worker took. */
    Key totals(String by, String name) {
        return agent.key(totalsPrefix(by) + name);
    }

    static String totalsPrefix(String by) {
        return LayerKeys.TOTALS + "/" + by + "/";
    }

    /** The latest payload of a type. */
    Key latest(String type) {
        return agent.key(LayerKeys.LATEST + type);
    }

    /** There only where a writer must name its lease. */
    Key guarded() {
        return agent.key("guarded");
    }
}
