package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.stream.Stream;

/** Which keys of the agent layer are no values of their own, so that a merge must not treat each by itself. */
public final class LayerKeys {
    /** Begins the id of the agent that an event session is. */
    public static final String SESSION = ReservedKeys.SESSION;

    /** What a session is called, and who may write to it. */
    public static final String SESSION_DOCUMENT = "session";

    public static final String EVENTS = ReservedKeys.SESSION_EVENTS;

    /** The sums of all events; those of a model, tool or worker have it before a slash. */
    public static final String TOTALS = "totals";

    /** Before the type of an event: its latest payload. */
    public static final String LATEST = "latest/";

    /** Begins the keys of event payloads that are stored in parts. */
    public static final String PAYLOAD = "payload/";

    /** Begins the markers of the idempotency keys of recorded events. */
    public static final String RECORDED = "recorded/";

    /** Begins the keys of a session's open pauses. */
    public static final String PAUSE = "pause/";

    /** The agent that lists and indexes the event sessions of a namespace. */
    public static final String SESSION_CATALOGUE = ReservedKeys.SESSION_CATALOG;

    /** Begins the id of the agent that the documents of a guild belong to. */
    public static final String GUILD = ReservedKeys.GUILD;

    /** The agent that the document for all belongs to. */
    public static final String GLOBAL = ReservedKeys.GLOBAL_DOCUMENT;

    /** Before the names of documents, which count their changes. */
    public static final String DOCUMENTS = "state/";

    public static final String CHECKPOINTS = ReservedKeys.CHECKPOINT_PREFIX;

    /** The agent that records up to which commit a timeline has been merged. */
    public static final String MERGE_MARKS = ReservedKeys.TIMELINE_MARKS;

    private LayerKeys() {}

    public static boolean isOfLayer(Agent agent) {
        return agent.id().startsWith("@");
    }

    public static boolean isOfSession(Agent agent) {
        return agent.id().startsWith(SESSION);
    }

    /** Whether a key means something on its own timeline alone: how far that is merged, or a commit of it. */
    public static boolean isOfOneTimeline(Key key) {
        String agent = key.agent().id();
        return agent.equals(MERGE_MARKS)
                || (agent.startsWith(GUILD) && key.name().startsWith(CHECKPOINTS));
    }

    public static boolean isSum(Key key) {
        return isOfSession(key.agent())
                && (key.name().equals(TOTALS) || key.name().startsWith(TOTALS + "/"));
    }

    /** Whether a key follows from the events of its session, and is merged as they are. */
    public static boolean followsEvents(Key key) {
        return isSum(key)
                || (isOfSession(key.agent())
                        && Stream.of(LATEST, PAYLOAD, RECORDED, PAUSE).anyMatch(key.name()::startsWith));
    }

    public static boolean isDocument(Key key) {
        String agent = key.agent().id();
        return (agent.startsWith(GUILD) || agent.equals(GLOBAL)) && key.name().startsWith(DOCUMENTS);
    }
}
