package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.FeatureLevel;

/** Where versions have their values. */
public enum ValueHome {
    /** Each in its own row, as every release reads it. */
    VERSIONS,
    /** In the journal alone, which has them anyway, where that costs a reader little: see {@link JournalValues}. */
    JOURNAL,
    /** Like {@link #JOURNAL}, also for a value that its commit holds twice, as that of a session event does. */
    JOURNAL_WITH_PAIRS;

    /** Where they are at a feature level: a member of an earlier release may copy the store until all know better. */
    public static ValueHome at(int featureLevel) {
        if (featureLevel >= FeatureLevel.PAIRS_IN_JOURNAL) {
            return JOURNAL_WITH_PAIRS;
        }
        return featureLevel >= FeatureLevel.VALUES_ONCE ? JOURNAL : VERSIONS;
    }
}
