package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.Set;
import java.util.stream.Stream;

/** Identifies the agent-layer keys that are not independent values and need special handling in a merge. */
public final class LayerKeys {
    /** The agent id prefix of event sessions. */
    public static final String SESSION = ReservedKeys.SESSION;

    /** The key of a session's document, which holds its name and its writer policy. */
    public static final String SESSION_DOCUMENT = "session";

    public static final String EVENTS = ReservedKeys.SESSION_EVENTS;

    /** The key of the totals over all events; followed by a slash, the prefix of per-model, tool or worker totals. */
    public static final String TOTALS = "totals";

    /** The prefix of the keys that hold the latest payload of each event type. */
    public static final String LATEST = "latest/";

    /** The key prefix of event payloads that are stored in parts. */
    public static final String PAYLOAD = "payload/";

    /** The key prefix of the idempotency markers of recorded events. */
    public static final String RECORDED = "recorded/";

    /** The key prefix of a session's open pauses. */
    public static final String PAUSE = "pause/";

    /** The key prefix of a session's runs, with their labels and contexts. */
    public static final String RUN = "run/";

    /** The key prefix of the state of a session's guarded calls. */
    public static final String CALL = "call/";

    /**
     * The prefixes of keys that are only ever deleted. Their names link a session to a large tool result, by its name, and to an expired
     * approval, by the hash of its id, even after retention has removed all values.
     */
    public static final String RESULT_LINK = "tool-result/";

    /** See {@link #RESULT_LINK}. */
    public static final String APPROVAL_LINK = "approval/";

    /** The agents outside a session whose keys hold its id, and are written in its commits. */
    public static final Set<String> SESSION_INDEXES = Set.of(ReservedKeys.PAUSES, ReservedKeys.RUNS);

    /** The only member of a value of the tool ledger that points to a record. It holds the name of that record. */
    public static final String POINTER_TARGET = "points_to";

    /** The error of a successful call after an erasure. Clients of all releases report its result as unavailable. */
    public static final String RESULT_ERASED = ReservedKeys.RESULT_NOT_STORED + "it was erased";

    /** The error of a successful call whose record a restore has carried without its result. */
    public static final String RESULT_LOST = ReservedKeys.RESULT_NOT_STORED + "it was lost in a restore";

    /** The agent under which clients keep a paused framework's state, by session id. */
    public static final String RUN_STATES = "run-states";

    /** The agent that lists and indexes the event sessions of a namespace. */
    public static final String SESSION_CATALOGUE = ReservedKeys.SESSION_CATALOG;

    /** The id prefix of the agents that hold a guild's documents. */
    public static final String GUILD = ReservedKeys.GUILD;

    /** The agent that holds the global document. */
    public static final String GLOBAL = ReservedKeys.GLOBAL_DOCUMENT;

    /** The key prefix of documents, which carry their own version counter. */
    public static final String DOCUMENTS = "state/";

    public static final String CHECKPOINTS = ReservedKeys.CHECKPOINT_PREFIX;

    /** The agent that records up to which commit a timeline has been merged. */
    public static final String MERGE_MARKS = ReservedKeys.TIMELINE_MARKS;

    /** The key prefix of the markers with which adapters declare their threads. Some require every key to start with a number. */
    public static final String THREAD_MARKERS = "0/statehouse-thread/";

    private LayerKeys() {}

    public static boolean isOfLayer(Agent agent) {
        return agent.id().startsWith("@");
    }

    public static boolean isOfSession(Agent agent) {
        return agent.id().startsWith(SESSION);
    }

    /** Returns whether a key is meaningful only on its own timeline: a merge mark or a checkpoint. */
    public static boolean isOfOneTimeline(Key key) {
        String agent = key.agent().id();
        return agent.equals(MERGE_MARKS)
                || (agent.startsWith(GUILD) && key.name().startsWith(CHECKPOINTS));
    }

    public static boolean isSum(Key key) {
        return isOfSession(key.agent())
                && (key.name().equals(TOTALS) || key.name().startsWith(TOTALS + "/"));
    }

    /** Returns whether a key is derived from its session's events and is merged together with them. */
    public static boolean followsEvents(Key key) {
        return isSum(key)
                || (isOfSession(key.agent())
                        && Stream.of(LATEST, PAYLOAD, RECORDED, PAUSE, RUN, CALL)
                                .anyMatch(key.name()::startsWith));
    }

    public static boolean isDocument(Key key) {
        String agent = key.agent().id();
        return (agent.startsWith(GUILD) || agent.equals(GLOBAL)) && key.name().startsWith(DOCUMENTS);
    }
}
