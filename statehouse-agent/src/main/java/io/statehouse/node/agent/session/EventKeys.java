package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.SessionIndexKeys;
import io.statehouse.proto.agent.EventContract.TotalsBy;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;

/** The keys of an event session. Each session is one agent, so it has its own history. */
public record EventKeys(Agent agent) {
    /** Followed by the hash of a run's id: its record. */
    public static final String RUN_RECORD = LayerKeys.RUN + "record/";

    /** Followed by the hash of a run's id: its current scores. */
    static final String RUN_SCORES = LayerKeys.RUN + "scores/";

    /** Followed by the hash of a run's id: its labels, if it recorded events before it started. */
    public static final String RUN_LABELS = LayerKeys.RUN + "labels/";

    public static EventKeys of(Keyspace call, String sessionId) {
        return new EventKeys(call.agent(ReservedKeys.SESSION + sessionId));
    }

    /** Returns the list of all event sessions of the namespace. */
    static Key catalogue(Keyspace call) {
        return call.agent(ReservedKeys.SESSION_CATALOG).key("all");
    }

    /** Hashes a name that the caller chose, which may be longer than a key. */
    public static String hash(String name) {
        return SessionIndexKeys.hash(DocumentBuilder.string(name));
    }

    public Key session() {
        return agent.key(LayerKeys.SESSION_DOCUMENT);
    }

    public Key events() {
        return agent.key(ReservedKeys.SESSION_EVENTS);
    }

    Key totals() {
        return agent.key(LayerKeys.TOTALS);
    }

    /** Returns the key of the totals of one model, tool or worker. */
    Key totals(TotalsBy by, String name) {
        return agent.key(totalsPrefix(by) + name);
    }

    static String totalsPrefix(TotalsBy by) {
        return LayerKeys.TOTALS + "/" + by.word() + "/";
    }

    Key latest(String type) {
        return agent.key(LayerKeys.LATEST + type);
    }

    /** Returns the key that exists once an event with this idempotency key has been recorded. */
    public Key marker(String eventKey) {
        return agent.key(LayerKeys.RECORDED + hash(eventKey));
    }

    Key pause(String id) {
        return agent.key(LayerKeys.PAUSE + hash(id));
    }

    /** Returns the key that changes whenever a run starts, is acquired or ends. */
    public Key runTable() {
        return agent.key(LayerKeys.RUN + "table");
    }

    public Key run(String runHash) {
        return agent.key(RUN_RECORD + runHash);
    }

    public Key runScores(String runHash) {
        return agent.key(RUN_SCORES + runHash);
    }

    Key runTally(String runHash) {
        return agent.key(LayerKeys.RUN + "tally/" + runHash);
    }

    /** Returns the key of the labels of a run that recorded events before it started. */
    Key earlyLabels(String runHash) {
        return agent.key(RUN_LABELS + runHash);
    }

    /** Returns the key that exists if appends must name the writer's lease. */
    Key guarded() {
        return agent.key("guarded");
    }

    /** Returns the key that is deleted together with the document when the session expires. It never has a value. */
    Key expired() {
        return agent.key("expired");
    }
}
