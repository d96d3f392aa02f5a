package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.command.ErasureTarget;
import java.util.List;

/**
 * The permanent record of an erasure. It holds no agent or key names.
 *
 * @param finished the commit that ended the erasure; commit 0 while it is running
 */
public record ErasureReceipt(long number, Request request, Tally tally, List<Anchor> anchors, CommitPoint finished) {
    public ErasureReceipt {
        anchors = List.copyOf(anchors);
    }

    public static ErasureReceipt begun(long number, Request request) {
        return new ErasureReceipt(number, request, Tally.NONE, List.of(), new CommitPoint(CommitTs.ZERO, 0));
    }

    public boolean isFinished() {
        return !finished.commitTs().equals(CommitTs.ZERO);
    }

    /**
     * The requester, time and reason of an erasure.
     *
     * @param id the transaction id of the request; with the time, it identifies the erasure across restores
     * @param featureLevel the level at which it began, whose rules it follows to its end and in every restore
     * @param horizonRemovals {@link Horizon#removals} when it began; 0 below feature level 15
     */
    public record Request(
            String id,
            String namespace,
            boolean withNames,
            String reason,
            String actor,
            long wallMillis,
            int featureLevel,
            long horizonRemovals) {
        public boolean isExact() {
            return featureLevel >= FeatureLevel.EXACT_ERASURE;
        }
    }

    /**
     * The work done so far.
     *
     * @param versions values erased
     * @param commits rewrites of commits; one that spans several steps counts in each
     * @param legacyCommits those among them that were made before feature level 11
     * @param sharedParts how often a part of a large value stayed because a value outside the scope uses it
     * @param firstCommit the lowest rewritten commit; 0 = none
     * @param rewritten contains every rewritten commit; empty below feature level 12
     */
    public record Tally(
            long versions,
            long commits,
            long legacyCommits,
            long sharedParts,
            CommitTs firstCommit,
            CommitTs lastCommit,
            CommitRanges rewritten) {
        public static final Tally NONE = new Tally(0, 0, 0, 0, CommitTs.ZERO, CommitTs.ZERO, CommitRanges.NONE);

        public Tally plus(long moreVersions, long moreSharedParts) {
            return new Tally(
                    versions + moreVersions,
                    commits,
                    legacyCommits,
                    sharedParts + moreSharedParts,
                    firstCommit,
                    lastCommit,
                    rewritten);
        }

        public Tally plusCommit(CommitTs at, boolean isLegacy, Request request) {
            return new Tally(
                    versions,
                    commits + 1,
                    legacyCommits + (isLegacy ? 1 : 0),
                    sharedParts,
                    commits == 0 || firstCommit.isAfter(at) ? at : firstCommit,
                    at.isAfter(lastCommit) ? at : lastCommit,
                    request.isExact() ? rewritten.plus(at) : rewritten);
        }
    }

    /**
     * Identifies a target by the first operation that it matched, so that a restore can read the name from a backup. A target that
     * matched a read before that operation has a second anchor there.
     *
     * @param target the position of the target in the scope
     * @param chainHash of the commit, in hexadecimal
     * @param position of the operation, or the original position of the read
     * @param prefixLength the length of a prefix or of a list's name
     * @param reads the original size of the commit's read set; 0 for an operation
     */
    public record Anchor(
            int target,
            ErasureTarget.Kind kind,
            CommitTs commitTs,
            String chainHash,
            int position,
            int prefixLength,
            long sparedVersion,
            int reads) {
        public boolean isRead() {
            return reads > 0;
        }
    }
}
