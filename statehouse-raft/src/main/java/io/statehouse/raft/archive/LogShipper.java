package io.statehouse.raft.archive;

import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the applied log entries and the receipts of erasures on the leader. On a follower it only lists what the leader has uploaded,
 * so that the follower keeps the other entries and can take over without a gap.
 *
 * <p>Applied entries are committed, so a deposed leader uploads the same bytes as its successor. {@link Ownership} excludes only
 * writers with another history.
 */
final class LogShipper {
    private static final Logger LOG = LoggerFactory.getLogger(LogShipper.class);
    private static final String REMEDY = ", so a data directory was rolled back or copied; this cluster uploads nothing"
            + " until archive.url is set to a new location";

    /** An object is closed when its entries reach this size. */
    private static final int OBJECT_BYTES = 8 << 20;

    private static final int INTERVALS_PER_FOLLOWER_POLL = 5;
    private static final int INTERVALS_PER_BASE_POLL = 30;
    private static final int INTERVALS_PER_ERASURE_CHECK = 150;
    private static final int INTERVALS_UNTIL_STALE = 150;
    private static final long NO_TERM = -1;

    private final ArchivedMember member;
    private final ClusterArchive archive;
    private final Catalog catalog;
    private final Ownership ownership;
    private final Rounds verifications = new Rounds();
    private final Schedule logPolls;
    private final Schedule basePolls;
    private final Schedule erasureChecks;
    private final Duration staleAfter;
    private final Duration pacingPeriod;
    private final BooleanSupplier isAwaited;

    /** The term in which this member, as the leader, has found where to continue. */
    private volatile long resumedTerm = NO_TERM;

    /** The term in which the archive was found to hold another history. */
    private volatile long divergedTerm = NO_TERM;

    /** The log objects that end after this index have not been checked for another writer's. */
    private long checkedIndex;

    /** The objects after {@link #checkedIndex} that this member has uploaded. */
    private final Set<LogName> uploaded = new HashSet<>();

    private volatile long caughtUpNanos = System.nanoTime();

    /** On a follower, an applied index that the archive has yet to reach, and when it was read. */
    private long awaitedIndex;

    private long awaitedNanos = caughtUpNanos;

    /** When a follower last saw the archive grow. */
    private long grownNanos = caughtUpNanos;

    /** Creates a shipper that paces its uploads, except while {@code isAwaited} reports that a caller waits for them. */
    LogShipper(
            ArchivedMember member,
            ClusterArchive archive,
            Catalog catalog,
            Ownership ownership,
            Duration interval,
            BooleanSupplier isAwaited) {
        this.member = member;
        this.archive = archive;
        this.catalog = catalog;
        this.ownership = ownership;
        this.pacingPeriod = interval.dividedBy(2);
        this.isAwaited = isAwaited;
        this.staleAfter = interval.multipliedBy(INTERVALS_UNTIL_STALE);
        this.logPolls = new Schedule(interval.multipliedBy(INTERVALS_PER_FOLLOWER_POLL));
        this.basePolls = new Schedule(interval.multipliedBy(INTERVALS_PER_BASE_POLL));
        this.erasureChecks = new Schedule(interval.multipliedBy(INTERVALS_PER_ERASURE_CHECK));
    }

    /** Returns whether this member leads, owns the archive and has a current view of it. */
    boolean isResumed() {
        return member.isLeading() && ownership.isHeld() && resumedTerm == member.term();
    }

    /** Returns whether the archive holds another history, of which nothing applies to this cluster. */
    boolean isDiverged() {
        return divergedTerm == member.term();
    }

    /** Makes the next run check the erasures' objects and look for another writer's. The result tells when it has. */
    BooleanSupplier requestVerification() {
        long ticket = verifications.request();
        return () -> verifications.isDone(ticket);
    }

    /** Returns the time since a restore last reached every applied entry. */
    Duration lag() {
        return isResumed() && catalog.reaches(member.replica().entries().reached())
                ? Duration.ZERO
                : Duration.ofNanos(System.nanoTime() - caughtUpNanos);
    }

    void run() throws IOException {
        long began = System.nanoTime();
        long term = member.term();
        if (!member.isLeading()) {
            observe();
            return;
        }
        Applied target = member.applied();
        noteIfCaughtUp(target, began);
        if (!isResumed() && !resume(term)) {
            return;
        }
        if (verifications.isRequested()) {
            verifications.run(() -> {
                requireNoOtherWriter(term);
                catalog.refreshErasures(true);
                uploadErasures();
            });
        }
        // Receipts go first: a restore to an earlier point must find every erasure that the archived log contains.
        uploadErasures();
        uploadLog(target);
        noteIfCaughtUp(target, began);
        basePolls.runIfDue(() -> {
            requireNoOtherWriter(term);
            catalog.refreshBases();
        });
        erasureChecks.runIfDue(() -> catalog.refreshErasures(true));
    }

    private void noteIfCaughtUp(Applied target, long nanos) {
        if (isResumed() && catalog.reaches(target.position().index())) {
            caughtUpNanos = nanos;
        }
    }

    private void observe() throws IOException {
        logPolls.runIfDue(() -> {
            if (!catalog.isExtendable(member.logStart())) {
                basePolls.expire();
            }
            basePolls.runIfDue(() -> {
                catalog.refreshBases();
                catalog.refreshErasures(false);
            });
            long known = catalog.lastIndex();
            catalog.refreshLog();
            trackLag(catalog.lastIndex() > known);
        });
    }

    /** Keeps the lag across an election, and notices a member whose archive.url is not the place to which the leader writes. */
    private void trackLag(boolean hasGrown) throws IOException {
        long now = System.nanoTime();
        boolean isReached = catalog.restorableIndex() >= awaitedIndex;
        if (isReached) {
            caughtUpNanos = awaitedNanos - caughtUpNanos > 0 ? awaitedNanos : caughtUpNanos;
            awaitedIndex = member.replica().entries().reached();
            awaitedNanos = now;
        }
        if (isReached || hasGrown) {
            grownNanos = now;
        } else if (now - grownNanos > staleAfter.toNanos()) {
            throw new IOException("this member has seen no new entries in the archive for "
                    + Duration.ofNanos(now - grownNanos).toSeconds()
                    + " s; if the leader reports no problem, check that all members share archive.url");
        }
    }

    /** Returns false while the archive's previous owner has time to respond. */
    private boolean resume(long term) throws IOException {
        resumedTerm = NO_TERM;
        if (!ownership.isHeld() && !acquire(term)) {
            if (ownership.isContested()) {
                throw new IOException("another running node with this cluster's id owns the archive" + REMEDY);
            }
            return false;
        }
        // The previous owner may have written until now.
        requireOwnHistory(term);
        checkedIndex = catalog.lastIndex();
        uploaded.clear();
        resumedTerm = term;
        return true;
    }

    private boolean acquire(long term) throws IOException {
        try {
            requireOwnHistory(term);
            return ownership.tryAcquire();
        } catch (IOException e) {
            ownership.forgetRequest();
            throw e;
        }
    }

    private void requireOwnHistory(long term) throws IOException {
        if (divergedTerm != term) {
            catalog.forgetSurvey();
            catalog.refreshBases();
            catalog.refreshLog();
            catalog.refreshErasures(false);
        }
        // A deposed leader may briefly find the archive ahead. Otherwise two histories share a cluster id and must not
        // be mixed.
        if (divergedTerm == term || new HistoryCheck(member, archive, catalog).isDiverged()) {
            throw diverged(term);
        }
    }

    /** Finds a writer that ignores the ownership, such as a copy that runs an earlier release. */
    private void requireNoOtherWriter(long term) throws IOException {
        long known = catalog.lastIndex();
        List<LogName> listed = new ArrayList<>();
        archive.listLog(checkedIndex, object -> listed.add(object.name()));
        var history = new HistoryCheck(member, archive, catalog);
        for (LogName name : listed) {
            if (!uploaded.contains(name) && history.isForeign(name)) {
                LOG.warn("another writer has added to the archive object={}", archive.fullName(name));
                throw diverged(term);
            }
        }
        checkedIndex = known;
        uploaded.clear();
    }

    private IOException diverged(long term) {
        divergedTerm = term;
        resumedTerm = NO_TERM;
        return new IOException("the archive has log entries that this cluster did not write" + REMEDY);
    }

    private void uploadErasures() throws IOException {
        while (true) {
            ErasureObjects.Recorded recorded = catalog.erasures();
            List<ErasureReceipt> receipts =
                    member.replica().query(state -> ErasureObjects.next(state.erasures(), recorded));
            if (receipts.isEmpty()) {
                return;
            }
            catalog.record(new ErasureObjects(archive).append(recorded, receipts, member.random()));
        }
    }

    private void uploadLog(Applied target) throws IOException {
        var pacer = new Pacer(pacingPeriod, isAwaited);
        for (long next = catalog.nextIndex(member.logStart());
                next <= target.position().index();
                next = catalog.nextIndex(member.logStart())) {
            LogName name = uploadFrom(next, target, pacer);
            uploaded.add(name);
            catalog.add(name);
        }
    }

    private LogName uploadFrom(long first, Applied target, Pacer pacer) throws IOException {
        RaftLog log = member.division().getRaftLog();
        long end = target.position().index();
        LogName name;
        byte[] contents;
        try (var writer = new LogObject.Writer()) {
            long index = first;
            for (; index <= end && writer.bytes() < OBJECT_BYTES; index++) {
                LogEntryProto entry = log.get(index);
                if (entry == null) {
                    throw new IOException("log entry " + index + " was purged before it was archived");
                }
                writer.add(entry.getTerm(), entry.getStateMachineLogEntry().getLogData());
                pacer.pauseIfDue();
            }
            boolean isAtEnd = index > end;
            name = new LogName(
                    first,
                    index - 1,
                    isAtEnd ? Mark.of(target, catalog.erasures().count()) : null);
            contents = writer.finish(isAtEnd ? StateHashes.of(target) : null);
        }
        archive.write(name.toString(), contents, member.random());
        return name;
    }
}
