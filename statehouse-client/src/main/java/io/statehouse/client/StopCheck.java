package io.statehouse.client;

/**
 * The result of {@link AdminClient#checkStop}.
 *
 * @param outcome the effect of the stop on the majority
 * @param reason an explanation for operators
 */
public record StopCheck(Outcome outcome, String reason) {
    /** The effect of a stop on the majority. */
    public enum Outcome {
        /** A caught-up majority remains. */
        SAFE,
        /** The stop would cost the majority. */
        UNSAFE,
        /** The cluster has fewer than three voters, so every stop interrupts writes. */
        NO_REDUNDANCY,
        /** The responding node can reach neither a leader nor a majority. */
        NO_MAJORITY
    }
}
