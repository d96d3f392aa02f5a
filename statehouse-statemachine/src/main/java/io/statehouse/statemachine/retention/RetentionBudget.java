package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Allowance;

/**
 * The work that retention may do in a log entry, or in one step of it.
 *
 * <p>The kinds are separate so that one very large journal row does not end a step: after it has been read or scheduled for a
 * rewrite, the step continues with the other operations in that row.
 *
 * @param operations commits and their operations
 * @param values bytes of the erased values and of the keys
 * @param reads bytes of the journal rows whose operations are processed
 * @param rewrites bytes of the journal rows that lose values; they are in the heap until the entry is written
 */
public record RetentionBudget(Allowance operations, Allowance values, Allowance reads, Allowance rewrites) {
    private static final long ENTRY_OPERATIONS_MAX = 50_000;
    private static final long ENTRY_READ_BYTES_MAX = 32L << 20;
    private static final long ENTRY_REWRITE_BYTES_MAX = 12L << 20;

    public static RetentionBudget ofEntry() {
        return new RetentionBudget(
                Allowance.of(ENTRY_OPERATIONS_MAX),
                Allowance.of(ENTRY_READ_BYTES_MAX),
                Allowance.of(ENTRY_READ_BYTES_MAX),
                Allowance.of(ENTRY_REWRITE_BYTES_MAX));
    }

    /** Returns a part of this budget, limited in operations and in bytes of each kind. */
    RetentionBudget share(long operationsMax, long bytesMax) {
        return new RetentionBudget(
                operations.share(operationsMax),
                values.share(bytesMax),
                reads.share(bytesMax),
                rewrites.share(bytesMax));
    }

    /** Returns a part of this budget, limited in operations. */
    RetentionBudget share(long operationsMax) {
        return new RetentionBudget(operations.share(operationsMax), values, reads, rewrites);
    }

    /** Returns half of what is left. */
    RetentionBudget half() {
        return new RetentionBudget(operations.half(), values.half(), reads.half(), rewrites.half());
    }

    /** Whether a step that starts now is sure to make progress. */
    boolean canStart() {
        return canRead() && rewrites.hasRoom();
    }

    boolean canRead() {
        return canOperate() && reads.hasRoom();
    }

    boolean canOperate() {
        return operations.hasRoom() && values.hasRoom();
    }

    long journalBytes() {
        return reads.spent() + rewrites.spent();
    }
}
