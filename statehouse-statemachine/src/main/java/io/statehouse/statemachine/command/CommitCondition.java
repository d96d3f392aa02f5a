package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;

/** A precondition that must hold when the transaction commits. */
public sealed interface CommitCondition {
    /** Returns the key to check. A condition on a whole agent returns a key with an empty name. */
    Key key();

    /** Requires the key's latest version, counting deletes, to equal this one; 0 = never written. */
    record VersionEquals(Key key, long version) implements CommitCondition {}

    /** Requires the key to have a value. */
    record Exists(Key key) implements CommitCondition {}

    /** Requires the key to have no value. */
    record Absent(Key key) implements CommitCondition {}

    /** Requires that the key has not changed after this commit. */
    record UnchangedSince(Key key, CommitTs commitTs) implements CommitCondition {}

    /** Requires that no key of the agent has changed or been created after this commit. */
    record AgentUnchangedSince(Agent agent, CommitTs commitTs) implements CommitCondition {
        @Override
        public Key key() {
            return agent.key("");
        }
    }
}
