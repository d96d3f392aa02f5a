package io.statehouse.statemachine.state;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The view of the state against which commands are decided. */
public interface KeyHeads extends KnownTimelines {
    /** Returns the feature level in force. */
    int featureLevel();

    /** Returns the key's newest version, or {@link KeyHead#NEVER} if there is none. */
    KeyHead headOf(Key key);

    /** Returns the value of the key's newest version, ignoring expiry; null if it has none. */
    @Nullable
    JsonBytes valueOf(Key key);

    /**
     * The result of a prefix scan.
     *
     * @param probes the cost of the scan: one per key found, and a fraction of one per name skipped
     */
    record Found(List<Key> keys, int probes) {}

    /**
     * Returns the agent's keys with a prefix in byte order, stopping after {@code probesMax} probes. Below feature
     * level 10 the result includes deleted keys.
     */
    Found keysOf(Agent agent, String prefix, int probesMax);

    /** The first version that a commit wrote for an agent. */
    record Change(Key key, long version, CommitTs commitTs) {}

    /** Returns the agent's first change after a commit; null if there is none. */
    @Nullable
    Change firstChangeAfter(CommitTs commitTs, Agent agent);
}
