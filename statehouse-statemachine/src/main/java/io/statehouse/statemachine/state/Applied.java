package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StateDigest;

/**
 * A store's apply progress, written with every unit of rows.
 *
 * @param point the last commit
 * @param logWallMillis log time: the largest proposed wall time so far
 * @param hashes the hash chain over all events and the digest over all version rows ever written
 * @param ledgerSweep the progress of the ledger sweep
 * @param trimming the totals of what retention has removed
 * @param featureLevel determines which commands the log may contain
 * @param quotas the number of namespaces that have or had a quota
 */
public record Applied(
        LogPosition position,
        CommitPoint point,
        long logWallMillis,
        CommitHashes hashes,
        LedgerSweep ledgerSweep,
        Trimming trimming,
        int featureLevel,
        long quotas) {
    /** The state of an empty store. */
    public static final Applied NOTHING = new Applied(
            LogPosition.NONE,
            new CommitPoint(CommitTs.ZERO, 0),
            0,
            new CommitHashes(new byte[Sha256.BYTES], StateDigest.EMPTY),
            LedgerSweep.NOTHING,
            Trimming.NOTHING,
            FeatureLevel.FIRST,
            0);

    public CommitTs commitTs() {
        return point.commitTs();
    }

    /** Wall time of the last commit. */
    public long wallMillis() {
        return point.wallMillis();
    }

    public byte[] chainHash() {
        return hashes.chain();
    }

    public StateDigest digest() {
        return hashes.digest();
    }

    public Applied at(LogPosition later) {
        return new Applied(later, point, logWallMillis, hashes, ledgerSweep, trimming, featureLevel, quotas);
    }

    /** Sets log time. This is the only way to move it backward, as an operator's reset does. */
    public Applied withLogTimeReset(long logTimeMillis) {
        return new Applied(position, point, logTimeMillis, hashes, ledgerSweep, trimming, featureLevel, quotas);
    }

    /** Advances log time. It never decreases, even if a new leader's clock is behind. */
    public Applied withLogTime(long proposedWallMillis) {
        return withLogTimeReset(Math.max(logWallMillis, proposedWallMillis));
    }

    public Applied committed(CommitPoint next, byte[] chainHash, StateDigest digest) {
        CommitHashes now = new CommitHashes(chainHash, digest);
        return new Applied(position, next, logWallMillis, now, ledgerSweep, trimming, featureLevel, quotas);
    }

    /** Makes an earlier commit the last one and resets log time to that commit's. The log position is unchanged. */
    public Applied rolledBackTo(CommitPoint earlier, byte[] chainHash, StateDigest digest) {
        return committed(earlier, chainHash, digest).withLogTimeReset(earlier.wallMillis());
    }

    public Applied with(LedgerSweep later) {
        return new Applied(position, point, logWallMillis, hashes, later, trimming, featureLevel, quotas);
    }

    public Applied with(Trimming later) {
        return new Applied(position, point, logWallMillis, hashes, ledgerSweep, later, featureLevel, quotas);
    }

    /** Adds to the part of the digest that no version row accounts for. */
    public Applied trimmedBy(StateDigest difference) {
        return with(new Trimming(trimming.namespaces(), trimming.trimmed().plus(difference)));
    }

    /** Raises the feature level; it never decreases. */
    public Applied withFeatureLevel(int level) {
        int higher = Math.max(featureLevel, level);
        return new Applied(position, point, logWallMillis, hashes, ledgerSweep, trimming, higher, quotas);
    }

    public Applied withQuotas(long namespaces) {
        return new Applied(position, point, logWallMillis, hashes, ledgerSweep, trimming, featureLevel, namespaces);
    }

    /**
     * The progress of the sweep that removes old replies from the ledger.
     *
     * @param refusals the number of non-commit replies stored so far
     * @param refusalsSwept the number of those that the sweep has processed
     * @param commitsSwept the last commit whose reply the sweep has processed
     */
    public record LedgerSweep(long refusals, long refusalsSwept, CommitTs commitsSwept) {
        public static final LedgerSweep NOTHING = new LedgerSweep(0, 0, CommitTs.ZERO);
    }

    /**
     * The totals of what retention has removed.
     *
     * @param namespaces the number of namespaces that have or had a policy
     * @param trimmed the digest minus the sum of the existing version rows
     */
    public record Trimming(long namespaces, StateDigest trimmed) {
        public static final Trimming NOTHING = new Trimming(0, StateDigest.EMPTY);
    }
}
