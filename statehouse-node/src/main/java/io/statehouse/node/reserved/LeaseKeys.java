package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;

/** The keys that stand for leases, so that a condition on one can be told from any other. */
public final class LeaseKeys {
    /** The agent whose keys they are, in every namespace. */
    public static final String AGENT = ReservedKeys.LEASES;

    /** Before the name of a resource: who holds it, for as long as it is held. */
    public static final String HELD = ReservedKeys.LEASE_HELD;

    /** Before the name of a resource: written whenever it is taken; the version is the fencing token. */
    public static final String TOKEN = ReservedKeys.LEASE_TOKEN;

    /** Before the hash of a resource's name: the list of who waits for it. No such name begins another, so no list holds one. */
    public static final String QUEUE = ReservedKeys.LEASE_QUEUE;

    private LeaseKeys() {}

    /** Whether a condition of a transaction names a lease that its caller should hold, and does not take. */
    public static boolean isFence(CommitTransaction transaction, int condition) {
        if (condition < 0 || condition >= transaction.conditions().size()) {
            return false;
        }
        CommitCondition failed = transaction.conditions().get(condition);
        boolean isOfLease = failed.key().agent().id().equals(AGENT)
                && (failed instanceof CommitCondition.VersionEquals || failed instanceof CommitCondition.Exists);
        return isOfLease
                && transaction.operations().stream()
                        .noneMatch(operation -> operation.key().name().startsWith(TOKEN)
                                && operation.key().agent().equals(failed.key().agent()));
    }

    /** The resource whose lease makes a writer of an event session. On each timeline a session has a writer of its own. */
    public static String writerOf(TimelineId timeline, String sessionId) {
        String session = "event-session/" + sessionId;
        return timeline.equals(TimelineId.MAIN) ? session : "timeline/" + timeline.id() + "/" + session;
    }

    /** The key that holds this lease of a session for as long as it has a writer. */
    public static Key heldByWriterOf(Agent session) {
        String id = session.id().substring(LayerKeys.SESSION.length());
        return new Agent(session.namespace(), AGENT).key(HELD + writerOf(session.timeline(), id));
    }

    public static String resourceOf(Key key) {
        String name = key.name();
        return name.substring(name.indexOf('/') + 1);
    }
}
