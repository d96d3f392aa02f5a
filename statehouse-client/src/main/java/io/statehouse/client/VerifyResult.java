package io.statehouse.client;

/**
 * The result of verifying a node's store.
 *
 * @param intact whether all events, their hash chain and all derived rows are consistent
 * @param verifiedTs the last commit that passed verification
 * @param firstBadTs the first inconsistent commit, or 0 if there is none
 * @param reason a description of the inconsistency, or empty if there is none
 * @param chainHash the hexadecimal hash of the event chain at {@code verifiedTs}, equal on consistent replicas
 * @param digest the hexadecimal hash of the state, equal on consistent replicas at the same commit
 * @param rewritten how many of the verified commits an erasure has rewritten
 * @param hollow how many of them keep only their hash and time, because they are beyond the {@link Horizon}
 */
public record VerifyResult(
        boolean intact,
        long verifiedTs,
        long firstBadTs,
        String reason,
        String chainHash,
        String digest,
        long rewritten,
        long hollow) {
    /**
     * Creates a result without hollow commits.
     *
     * @param intact whether the store is consistent
     * @param verifiedTs the last commit that passed verification
     * @param firstBadTs the first inconsistent commit, or 0
     * @param reason a description of the inconsistency, or empty
     * @param chainHash the hexadecimal hash of the event chain
     * @param digest the hexadecimal hash of the state
     * @param rewritten how many of the verified commits an erasure has rewritten
     */
    public VerifyResult(
            boolean intact,
            long verifiedTs,
            long firstBadTs,
            String reason,
            String chainHash,
            String digest,
            long rewritten) {
        this(intact, verifiedTs, firstBadTs, reason, chainHash, digest, rewritten, 0);
    }

    /**
     * Creates a result without rewritten commits.
     *
     * @param intact whether the store is consistent
     * @param verifiedTs the last commit that passed verification
     * @param firstBadTs the first inconsistent commit, or 0
     * @param reason a description of the inconsistency, or empty
     * @param chainHash the hexadecimal hash of the event chain
     * @param digest the hexadecimal hash of the state
     */
    public VerifyResult(
            boolean intact, long verifiedTs, long firstBadTs, String reason, String chainHash, String digest) {
        this(intact, verifiedTs, firstBadTs, reason, chainHash, digest, 0);
    }
}
