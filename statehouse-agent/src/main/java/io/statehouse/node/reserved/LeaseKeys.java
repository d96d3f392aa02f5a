package io.statehouse.node.reserved;

import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;

/** The keys that represent leases, by which a fencing condition is distinguished from other conditions. */
public final class LeaseKeys {
    /** The agent that holds the lease keys in each namespace. */
    public static final String AGENT = ReservedKeys.LEASES;

    /** Followed by the resource name: holds the current holder while the lease is held. */
    public static final String HELD = ReservedKeys.LEASE_HELD;

    /** Followed by the resource name: written on every acquisition, so that its version is the fencing token. */
    public static final String TOKEN = ReservedKeys.LEASE_TOKEN;

    /**
     * Followed by the hash of the resource name: the list of waiters. No hash is a prefix of another, so one list's
     * keys never fall inside another list.
     */
    public static final String QUEUE = ReservedKeys.LEASE_QUEUE;

    private LeaseKeys() {}

    /** Returns whether a condition checks a lease that the caller should already hold and is not acquiring. */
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

    /** Returns the lease resource of an event session's writer. A session has a separate writer on each timeline. */
    public static String writerOf(TimelineId timeline, String sessionId) {
        String session = "event-session/" + sessionId;
        return timeline.equals(TimelineId.MAIN) ? session : "timeline/" + timeline.id() + "/" + session;
    }

    /** Returns the key that holds a session's writer lease while it has a writer. */
    public static Key heldByWriterOf(Agent session) {
        String id = session.id().substring(LayerKeys.SESSION.length());
        return new Agent(session.namespace(), AGENT).key(HELD + writerOf(session.timeline(), id));
    }

    public static String resourceOf(Key key) {
        String name = key.name();
        return name.substring(name.indexOf('/') + 1);
    }
}
