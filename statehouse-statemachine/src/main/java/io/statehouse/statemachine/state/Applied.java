package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StateDigest;

/**
 * How far a store has come, written with every unit of rows.
 *
 * @param point the last commit
 * @param logWallMillis log time: the largest proposed wall time so far
 * @param hashes over all events, and over all version rows ever written
 * @param forgetting how far the ledger has been swept
 * @param trimming what retention has let go
 * @param featureLevel what the log may hold
 * @param quotas how many namespaces have or had a quota
 */
public record Applied(
        LogPosition position,
        CommitPoint point,
        long logWallMillis,
        CommitHashes hashes,
        Forgetting forgetting,
        Trimming trimming,
        int featureLevel,
        long quotas) {
    /** An empty store. */
    public static final Applied NOTHING = new Applied(
            LogPosition.NONE,
            new CommitPoint(CommitTs.ZERO, 0),
            0,
            new CommitHashes(new byte[Sha256.BYTES], StateDigest.EMPTY),
            Forgetting.NOTHING,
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
        return new Applied(later, point, logWallMillis, hashes, forgetting, trimming, featureLevel, quotas);
    }

    /** The only way in which log time falls: an operator had it set back. */
    public Applied withLogTimeReset(long logTimeMillis) {
        return new Applied(position, point, logTimeMillis, hashes, forgetting, trimming, featureLevel, quotas);
    }

    /** Log time does not fall, whatever a new leader's clock says. */
    public Applied withLogTime(long proposedWallMillis) {
        return withLogTimeReset(Math.max(logWallMillis, proposedWallMillis));
    }

    public Applied committed(CommitPoint next, byte[] chainHash, StateDigest digest) {
        CommitHashes now = new CommitHashes(chainHash, digest);
        return new Applied(position, next, logWallMillis, now, forgetting, trimming, featureLevel, quotas);
    }

    /** An earlier commit as the last one: log time too is what it was then. The place in the log stays. */
    public Applied takenBackTo(CommitPoint earlier, byte[] chainHash, StateDigest digest) {
        return committed(earlier, chainHash, digest).withLogTimeReset(earlier.wallMillis());
    }

    public Applied with(Forgetting later) {
        return new Applied(position, point, logWallMillis, hashes, later, trimming, featureLevel, quotas);
    }

    public Applied with(Trimming later) {
        return new Applied(position, point, logWallMillis, hashes, forgetting, later, featureLevel, quotas);
    }

    /** Adds to the part of the digest that no version row accounts for. */
    public Applied trimmedBy(StateDigest difference) {
        return with(new Trimming(trimming.namespaces(), trimming.trimmed().plus(difference)));
    }

    /** What the log may hold from now on; it never falls. */
    public Applied withFeatureLevel(int level) {
        int higher = Math.max(featureLevel, level);
        return new Applied(position, point, logWallMillis, hashes, forgetting, trimming, higher, quotas);
    }

    public Applied withQuotas(long namespaces) {
        return new Applied(position, point, logWallMillis, hashes, forgetting, trimming, featureLevel, namespaces);
    }

    /**
     * How far the ledger has been swept.
     *
     * @param refusals how many replies that are no commits have been kept
     * @param refusalsSwept how many of them have been looked at to be forgotten
     * @param commitsSwept the last commit whose reply has been looked at to be forgotten
     */
    public record Forgetting(long refusals, long refusalsSwept, CommitTs commitsSwept) {
        public static final Forgetting NOTHING = new Forgetting(0, 0, CommitTs.ZERO);
    }

    /**
     * What retention has let go.
     *
     * @param namespaces how many namespaces have or had a policy
     * @param trimmed the digest minus the sum of the version rows that exist
     */
    public record Trimming(long namespaces, StateDigest trimmed) {
        public static final Trimming NOTHING = new Trimming(0, StateDigest.EMPTY);
    }
}
