package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a store against its journal. It checks every event against the hash chain, every value against its
 * commitment, every row against its event, the sum of all rows (including those that retention removed) against the
 * stored digest, every part of a large value against its hash, and the key index against the heads.
 *
 * <p>It reads a snapshot while writes continue, and holds one page in memory at a time. It is not thread-safe and must
 * be closed. The store may be closed between pages but never during one; later calls then throw an {@link
 * IllegalStateException}.
 */
public final class Verification implements AutoCloseable {
    private final Snapshot rows;
    private final Applied target;
    private final JournalWalk walk;
    private final PartVerifier parts;
    private final KeyIndexVerifier keys;
    private VersionCount count;
    private boolean isBegun;
    private boolean isSearching;
    private boolean areFilesVerified;

    private Verification(Snapshot rows, CommitTs before) {
        this.rows = rows;
        this.target = AppliedCodec.read(rows);
        this.walk = new JournalWalk(rows, target, before);
        this.parts = new PartVerifier(rows);
        this.keys = new KeyIndexVerifier(rows, target.commitTs());
        this.count = new VersionCount(rows, false);
    }

    /**
     * Starts a verification.
     *
     * @param from the first commit to verify; 0 or 1 = all commits
     */
    public static Verification begin(Snapshot rows, CommitTs from) {
        return new Verification(rows, new CommitTs(Math.max(0, from.value() - 1)));
    }

    /**
     * Verifies the next page of rows or the next data file.
     *
     * @param rowsMax the number of operations or versions after which to pause; a commit is never split
     * @return the progress; the last result carries the verdict, after which this method must not be called
     */
    public Progress next(int rowsMax) {
        if (rowsMax < 1) {
            throw new IllegalArgumentException("a page of " + rowsMax + " rows is too small; the minimum is 1");
        }
        Mismatch fault = nextFault(rowsMax);
        byte[] digest = target.digest().toBytes();
        Verdict verdict =
                areFilesVerified ? new Verdict(null, "", walk.chain(), digest, walk.rewritten(), walk.hollow()) : null;
        if (fault != null) {
            verdict = new Verdict(fault.at(), fault.reason(), walk.chain(), digest, walk.rewritten(), walk.hollow());
        }
        return new Progress(walk.reached(), target.commitTs(), verdict);
    }

    private @Nullable Mismatch nextFault(int rowsMax) {
        if (!isBegun) {
            isBegun = true;
            Mismatch fault = walk.begin();
            return fault == null ? walk.step(rowsMax) : fault;
        }
        if (!walk.isAtTarget()) {
            return walk.step(rowsMax);
        }
        if (count.isFinished() && !parts.isFinished()) {
            return parts.step(rowsMax);
        }
        if (count.isFinished() && !keys.isFinished()) {
            return keys.step(rowsMax);
        }
        if (count.isFinished()) {
            areFilesVerified = !rows.verifyNextFile();
            return null;
        }
        count.step(rowsMax);
        if (!count.isFinished()) {
            return null;
        }
        return isSearching ? found() : compare();
    }

    /**
     * All commits are intact here, so a digest mismatch means that a row has no event. A second pass finds that row.
     */
    private @Nullable Mismatch compare() {
        if (!count.digest().plus(target.trimming().trimmed()).equals(target.digest())) {
            isSearching = true;
            count = new VersionCount(rows, true);
        }
        return null;
    }

    private Mismatch found() {
        CommitTs at = count.firstUnaccounted();
        return at == null
                ? new Mismatch(
                        target.commitTs(), "every row matches its event, but their sum differs from the stored digest")
                : new Mismatch(at, "a row of table versions has no event or differs from its event");
    }

    @Override
    public void close() {
        rows.close();
    }

    /**
     * The progress of a verification.
     *
     * @param verified the last commit found intact
     * @param target the last commit of the snapshot
     */
    public record Progress(
            CommitTs verified, CommitTs target, @Nullable Verdict verdict) {}

    /**
     * The result of a verification.
     *
     * @param firstBad the first inconsistent commit; null if there is none
     * @param reason a description of the inconsistency
     * @param chainHash the chain hash of the last commit found intact
     * @param digest the stored digest
     * @param rewritten how many of the verified commits an erasure has rewritten
     * @param hollow how many of them keep only their hash and time
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared; the two hashes are never modified
    public record Verdict(
            @Nullable CommitTs firstBad, String reason, byte[] chainHash, byte[] digest, long rewritten, long hollow) {
        public boolean isIntact() {
            return firstBad == null;
        }
    }
}
