package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.storage.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Proof that a store holds what its journal says: every event against the hash chain, every value against its commitment,
 * every row against the event it was made of, all rows, with what retention has let go of, against the digest that apply
 * kept, every part of a large value against its hash, and the key index against the heads.
 *
 * <p>It looks at one moment of the store while that goes on, page by page and with memory for one page. For one thread at a
 * time. It must be closed. The store may be closed between two pages, never during one; after that it throws an
 * {@link IllegalStateException}.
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
     * Takes its place before the first commit to prove.
     *
     * @param from the first commit to prove; 0 and 1 = all of them
     */
    public static Verification begin(Snapshot rows, CommitTs from) {
        return new Verification(rows, new CommitTs(Math.max(0, from.value() - 1)));
    }

    /**
     * Looks at the next rows, or at the next file that they lie in.
     *
     * @param rowsMax after how many operations or versions it pauses: a commit is not left in the middle
     * @return how far it has come; with the verdict in the last one, after which there is nothing to ask
     */
    public Progress next(int rowsMax) {
        if (rowsMax < 1) {
            throw new IllegalArgumentException("a page of " + rowsMax + " rows is too small; the minimum is 1");
        }
        Mismatch fault = nextFault(rowsMax);
        byte[] digest = target.digest().toBytes();
        Verdict verdict = areFilesVerified ? new Verdict(null, "", walk.chain(), digest, walk.rewritten()) : null;
        if (fault != null) {
            verdict = new Verdict(fault.at(), fault.reason(), walk.chain(), digest, walk.rewritten());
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

    /** All commits are as they must be, so when the sum is not, some row has no event: it is worth a second round to name it. */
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
     * How far a verification has come.
     *
     * @param verified the last commit found right
     * @param target the last commit of the moment it looks at
     */
    public record Progress(
            CommitTs verified, CommitTs target, @Nullable Verdict verdict) {}

    /**
     * What a verification came to.
     *
     * @param firstBad the first commit that does not agree; null when all do
     * @param reason what does not agree
     * @param chainHash of the last commit found right
     * @param digest as apply kept it
     * @param rewritten how many of the verified commits an erasure has rewritten
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared; the two hashes are never modified
    public record Verdict(@Nullable CommitTs firstBad, String reason, byte[] chainHash, byte[] digest, long rewritten) {
        public boolean isIntact() {
            return firstBad == null;
        }
    }
}
