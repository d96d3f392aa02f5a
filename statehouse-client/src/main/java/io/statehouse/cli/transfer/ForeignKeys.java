package io.statehouse.cli.transfer;

import io.statehouse.client.StateKey;
import io.statehouse.proto.agent.ReservedKeys;

/** The keys that an import leaves out: what they hold would not mean there what it meant where it was exported. */
final class ForeignKeys {
    private ForeignKeys() {}

    static boolean isLeftOut(StateKey key, boolean isOntoTimeline) {
        return isNumberOfCommit(key)
                || isOfSessionIndex(key)
                || (isOntoTimeline && ReservedKeys.SHARED_AGENTS.contains(key.agentId()));
    }

    /**
     * The target builds its own index from the list of sessions. The exported one covers that list up to a number, and would hide new
     * sessions where the imported list is shorter, as after retention.
     */
    private static boolean isOfSessionIndex(StateKey key) {
        return key.agentId().equals(ReservedKeys.SESSION_CATALOG)
                && !key.key().equals("all")
                && !key.key().startsWith("all/");
    }

    /** Commits are numbered anew: a checkpoint of a guild, or up to where a timeline was merged, would name another one. */
    private static boolean isNumberOfCommit(StateKey key) {
        return key.agentId().equals(ReservedKeys.TIMELINE_MARKS)
                || (key.agentId().startsWith(ReservedKeys.GUILD)
                        && key.key().startsWith(ReservedKeys.CHECKPOINT_PREFIX));
    }
}
