package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.codec.JournalRecord;

/**
 * The work that all erasure steps of one log entry may do together. A step does not stop inside a commit, so its last commit may
 * exceed the budget.
 *
 * @param operations index rows and operations that are read
 * @param bytes of the journal rows that are read; the rewritten ones are in the heap until the entry is written
 */
public record ErasureBudget(Allowance operations, Allowance bytes) {
    private static final int OPERATIONS_MAX = 8_000;
    private static final long BYTES_MAX = 8L << 20;

    public static ErasureBudget ofEntry() {
        return new ErasureBudget(Allowance.of(OPERATIONS_MAX), Allowance.of(BYTES_MAX));
    }

    ErasureBudget half() {
        return new ErasureBudget(operations.half(), bytes.half());
    }

    boolean hasRoom() {
        return operations.hasRoom() && bytes.hasRoom();
    }

    void spend(JournalRecord read) {
        operations.spend(
                1L + read.commit().events().size() + read.commit().readSet().size());
        bytes.spend(read.bytes());
    }
}
