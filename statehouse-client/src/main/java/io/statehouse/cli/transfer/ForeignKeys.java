package io.statehouse.cli.transfer;

import io.statehouse.client.StateKey;
import io.statehouse.proto.agent.ReservedKeys;

/** Identifies the keys that an import skips because their values would be wrong in the target. */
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

    /**
     * An import renumbers commits, so a guild checkpoint or a timeline's merge mark would refer to the wrong commit.
     */
    private static boolean isNumberOfCommit(StateKey key) {
        return key.agentId().equals(ReservedKeys.TIMELINE_MARKS)
                || (key.agentId().startsWith(ReservedKeys.GUILD)
                        && key.key().startsWith(ReservedKeys.CHECKPOINT_PREFIX));
    }
}
