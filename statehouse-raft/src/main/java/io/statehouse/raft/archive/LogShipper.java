package io.statehouse.raft.archive;

import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Uploads the applied log entries and the receipts of erasures on the leader. On a follower it only lists what the leader has uploaded,
 * so that the follower keeps the other entries and can take over without a gap.
 *
 * <p>Applied entries are committed, so a deposed leader uploads the same bytes as its successor, and no lock is needed.
 */
final class LogShipper {
    /** An object is closed when its entries reach this size. */
    private static final int OBJECT_BYTES = 8 << 20;

    private static final int INTERVALS_PER_FOLLOWER_POLL = 5;
    private static final int INTERVALS_PER_BASE_POLL = 30;
    private static final int INTERVALS_PER_ERASURE_CHECK = 1_800;
    private static final int INTERVALS_UNTIL_STALE = 150;
    private static final long NO_TERM = -1;

    private final ArchivedMember member;
    private final ClusterArchive archive;
    private final Catalog catalog;
    private final Schedule logPolls;
    private final Schedule basePolls;
    private final Schedule erasureChecks;
    private final Duration staleAfter;
    private final Duration pacingPeriod;
    private final BooleanSupplier isAwaited;

    /** The term in which this member, as the leader, has found where to continue. */
    private volatile long resumedTerm = NO_TERM;

    /** The term in which the archive was found to hold another history. */
    private long divergedTerm = NO_TERM;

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
            Duration interval,
            BooleanSupplier isAwaited) {
        this.member = member;
        this.archive = archive;
        this.catalog = catalog;
        this.pacingPeriod = interval.dividedBy(2);
        this.isAwaited = isAwaited;
        this.staleAfter = interval.multipliedBy(INTERVALS_UNTIL_STALE);
        this.logPolls = new Schedule(interval.multipliedBy(INTERVALS_PER_FOLLOWER_POLL));
        this.basePolls = new Schedule(interval.multipliedBy(INTERVALS_PER_BASE_POLL));
        this.erasureChecks = new Schedule(interval.multipliedBy(INTERVALS_PER_ERASURE_CHECK));
    }

    /** Returns whether this member leads and has a current view of the archive. */
    boolean isResumed() {
        return member.isLeading() && resumedTerm == member.term();
    }

    /** Returns the time since a restore last reached every applied entry. */
    Duration lag() {
        return isResumed()
                        && catalog.restorableIndex()
                                >= member.replica().entries().reached()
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
        if (resumedTerm != term) {
            resume(term);
        }
        // Receipts go first: a restore to an earlier point must find every erasure that the archived log contains.
        uploadErasures();
        uploadLog(target);
        noteIfCaughtUp(target, began);
        basePolls.runIfDue(catalog::refreshBases);
        erasureChecks.runIfDue(() -> catalog.refreshErasures(true));
    }

    private void noteIfCaughtUp(Applied target, long nanos) {
        if (isResumed() && catalog.restorableIndex() >= target.position().index()) {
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

    private void resume(long term) throws IOException {
        if (divergedTerm != term) {
            catalog.forgetSurvey();
            catalog.refreshBases();
            catalog.refreshLog();
            catalog.refreshErasures(false);
        }
        // A deposed leader may briefly find the archive ahead. Otherwise two histories share a cluster id and must not
        // be mixed.
        if (divergedTerm == term || new HistoryCheck(member, archive, catalog).isDiverged()) {
            divergedTerm = term;
            throw new IOException("the archive has log entries that this cluster did not write, so its data directory"
                    + " was rolled back or copied; set archive.url to a new location");
        }
        resumedTerm = term;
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
            catalog.add(uploadFrom(next, target, pacer));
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
