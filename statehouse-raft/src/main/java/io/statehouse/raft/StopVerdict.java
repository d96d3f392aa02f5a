package io.statehouse.raft;

/**
 * The answer to whether members may stop.
 *
 * @param reason an explanation for operators
 */
public record StopVerdict(Outcome outcome, String reason) {
    public static final StopVerdict NO_REDUNDANCY =
            new StopVerdict(Outcome.NO_REDUNDANCY, "with fewer than three voters, every stop interrupts writes");

    /** The effect of the stop on the majority. */
    public enum Outcome {
        /** A caught-up majority remains. */
        SAFE,
        /** The stop would cost the majority. */
        UNSAFE,
        /** The cluster is too small to survive any stop. */
        NO_REDUNDANCY,
        /** The member that checked can reach neither a leader nor a majority. */
        NO_MAJORITY
    }
}
