package io.statehouse.statemachine.state;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state as a decision sees it. */
public interface KeyHeads extends KnownTimelines {
    /** Returns the feature level in force. */
    int featureLevel();

    /** The key's newest version, {@link KeyHead#NEVER} when there is none. */
    KeyHead headOf(Key key);

    /** What the key's newest version holds, its deadline not looked at; null when that is no value. */
    @Nullable
    JsonBytes valueOf(Key key);

    /**
     * Keys that were found by how their names begin.
     *
     * @param probes what that cost: one for each key, and a part of one for each name that was passed over
     */
    record Found(List<Key> keys, int probes) {}

    /**
     * Returns the agent's keys with a prefix in byte order, as far as {@code probesMax} reaches. Below feature level 10 that includes
     * deleted keys.
     */
    Found keysOf(Agent agent, String prefix, int probesMax);

    /** What a commit made of the first of an agent's keys that it wrote. */
    record Change(Key key, long version, CommitTs commitTs) {}

    /** The first change of an agent after a commit; null when there is none. */
    @Nullable
    Change firstChangeAfter(CommitTs commitTs, Agent agent);
}
