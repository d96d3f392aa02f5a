package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import java.util.List;
import java.util.regex.Pattern;

/** A precondition that must hold when the transaction commits. */
public sealed interface CommitCondition {
    /** Returns the key to check. A condition on a whole agent returns a key with an empty name. */
    Key key();

    /** Returns the lowest {@link FeatureLevel} that allows the condition in the log. */
    default int featureLevel() {
        return FeatureLevel.FIRST;
    }

    /** Returns an upper bound on the condition's size in a log entry. */
    default long bytes() {
        return Sizes.PART + Sizes.of(key());
    }

    /** Requires the key's latest version, counting deletes, to equal this one; 0 = never written. */
    record VersionEquals(Key key, long version) implements CommitCondition {}

    /** Requires the key to have a value. */
    record Exists(Key key) implements CommitCondition {}

    /** Requires the key to have no value. */
    record Absent(Key key) implements CommitCondition {}

    /** Requires that the key has not changed after this commit. */
    record UnchangedSince(Key key, CommitTs commitTs) implements CommitCondition {}

    /**
     * Requires that top-level fields of the key's value add up to at most {@code max}. A missing value or field counts as
     * zero. With an add in the same transaction, it bounds a counter without conflicts between its writers.
     *
     * @param max a decimal without an exponent
     */
    record SumAtMost(Key key, List<String> fields, String max) implements CommitCondition {
        private static final int FIELDS_MAX = 4;
        private static final int FIELD_BYTES_MAX = 64;
        private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?");

        /** @throws IllegalArgumentException with a message for the caller */
        public SumAtMost {
            fields = List.copyOf(fields);
            if (fields.isEmpty()
                    || fields.size() > FIELDS_MAX
                    || fields.stream().anyMatch(field -> Sizes.of(field) > FIELD_BYTES_MAX)) {
                throw new IllegalArgumentException(
                        "sum_at_most takes 1 to " + FIELDS_MAX + " fields of up to " + FIELD_BYTES_MAX + " bytes");
            }
            if (!DECIMAL.matcher(max).matches()) {
                throw new IllegalArgumentException(
                        "the max of sum_at_most must be a decimal such as 2.50, with up to 40 digits on each side");
            }
        }

        @Override
        public int featureLevel() {
            return FeatureLevel.SUM_CONDITIONS;
        }

        @Override
        public long bytes() {
            return 2L * Sizes.PART + Sizes.of(key) + Sizes.of(String.join("", fields)) + max.length();
        }
    }

    /** Requires that no key of the agent has changed or been created after this commit. */
    record AgentUnchangedSince(Agent agent, CommitTs commitTs) implements CommitCondition {
        @Override
        public Key key() {
            return agent.key("");
        }
    }
}
