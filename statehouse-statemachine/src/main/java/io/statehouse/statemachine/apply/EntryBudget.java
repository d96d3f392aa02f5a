package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.erasure.ErasureBudget;
import io.statehouse.statemachine.retention.DeletedTimelines;
import io.statehouse.statemachine.retention.HorizonStep;
import io.statehouse.statemachine.retention.RetentionBudget;

/**
 * The background work that all commands of one log entry may do together.
 *
 * <p>An entry is written as one unit and may hold a thousand commands, so bounds for each command do not bound the heap.
 *
 * @param expiry bytes of the deadlines that are processed, with a fixed cost for each
 * @param quotaCount bytes of the values that are read to count a namespace, with a fixed cost for each
 * @param releasedParts parts of erased versions that are released
 * @param sweep bytes of the journal rows that are read to forget replies
 * @param timelineErasure operations and bytes spent on deleted timelines
 */
record EntryBudget(
        RetentionBudget retention,
        Allowance expiry,
        Allowance quotaCount,
        Allowance releasedParts,
        Allowance sweep,
        DeletedTimelines.Budget timelineErasure,
        ErasureBudget erasure,
        HorizonStep.Budget horizon) {
    private static final long EXPIRY_BYTES_MAX = 4L << 20;
    private static final long READ_BYTES_MAX = 32L << 20;
    private static final long RELEASED_PARTS_MAX = 4_096;

    /** Returns a new budget for an entry. Below level 10 no limit applies: old entries must give the same state. */
    static EntryBudget at(int featureLevel) {
        return featureLevel >= FeatureLevel.BOUNDED_STEPS
                ? new EntryBudget(
                        RetentionBudget.ofEntry(),
                        Allowance.of(EXPIRY_BYTES_MAX),
                        Allowance.of(READ_BYTES_MAX),
                        Allowance.of(RELEASED_PARTS_MAX),
                        Allowance.of(READ_BYTES_MAX),
                        DeletedTimelines.Budget.ofEntry(),
                        ErasureBudget.ofEntry(),
                        HorizonStep.Budget.ofEntry())
                : new EntryBudget(
                        RetentionBudget.ofEntry(),
                        Allowance.unlimited(),
                        Allowance.unlimited(),
                        Allowance.unlimited(),
                        Allowance.unlimited(),
                        DeletedTimelines.Budget.unlimited(),
                        ErasureBudget.ofEntry(),
                        HorizonStep.Budget.ofEntry());
    }
}
