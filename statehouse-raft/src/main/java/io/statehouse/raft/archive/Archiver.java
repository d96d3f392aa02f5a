package io.statehouse.raft.archive;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.LogException;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's part of the continuous backup. The log, the bases, the existence checks and the ownership each have a thread, so that
 * a long upload or listing delays none of the others. No method of this class waits for the store, except briefly {@link #drain} and
 * {@link #resign}.
 */
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CHECK_INTERVAL_MAX = Duration.ofMinutes(5);
    private static final int INTERVALS_PER_CHECK = 150;
    private static final int LOG_BACKOFF_INTERVALS = 4;

    /** Each attempt at a base flushes the state, so it backs off further. */
    private static final int BASE_BACKOFF_INTERVALS = 32;

    /** An owner looks for a request at least this often within the time that it has to respond. */
    private static final int POLLS_PER_TAKEOVER = 5;

    private final ArchiveOptions options;
    private final ArchivedMember member;
    private final TimedStore store;
    private final Ownership ownership;
    private final Catalog catalog;
    private final LogShipper shipper;
    private final BaseUpload bases;
    private final BaseKeeper keeper;
    private final ExistenceCheck existence;
    private final Schedule checkSchedule;
    private final Rounds checks = new Rounds();
    private final RetryLoop logLoop;
    private final RetryLoop baseLoop;
    private final RetryLoop checkLoop;
    private final RetryLoop ownerLoop;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private volatile boolean isResigned;
    private volatile boolean isClosed;

    /** Waits until a condition holds and a restore reaches an index. */
    private record Waiter(long index, BooleanSupplier condition, CompletableFuture<Void> archived) {}

    public Archiver(ArchiveOptions options, UUID clusterId, ArchivedMember member) {
        this.options = options;
        this.member = member;
        this.store = new TimedStore(options.store(), member.id() + "-archive-io", CALL_TIMEOUT);
        // A member reads manifests only to keep their pieces, so it accepts those from before encryption was enabled.
        var unguarded = new ClusterArchive(store, options.keys().orPlain(), clusterId.toString());
        String writer = WriterId.of(member.directory().root(), member.random());
        this.ownership = new Ownership(unguarded, writer, options.takeoverWait(), System::nanoTime, this::markHistory);
        ClusterArchive archive = unguarded.guardedBy(this::requireOwnership);
        Duration interval = options.interval();
        this.catalog = new Catalog(archive);
        this.shipper = new LogShipper(member, archive, catalog, ownership, interval, () -> !waiters.isEmpty());
        this.bases = new BaseUpload(member, archive, catalog);
        this.keeper = new BaseKeeper(options, member, archive, catalog, bases, this::verifyAndShip);
        this.existence = new ExistenceCheck(archive, catalog);
        this.checkSchedule = new Schedule(min(interval.multipliedBy(INTERVALS_PER_CHECK), CHECK_INTERVAL_MAX));
        this.logLoop = loop("log", interval, LOG_BACKOFF_INTERVALS, this::shipLog);
        this.baseLoop = loop("base", interval, BASE_BACKOFF_INTERVALS, this::keepBases);
        this.checkLoop =
                loop("check", min(interval, ArchiveOptions.INTERVAL), LOG_BACKOFF_INTERVALS, this::checkObjects);
        this.ownerLoop = loop("owner", options.takeoverWait().dividedBy(POLLS_PER_TAKEOVER), 1, this::keepOwnership);
    }

    private RetryLoop loop(String name, Duration interval, int backoffIntervals, Schedule.Step step) {
        return new RetryLoop(member.id() + "-archive-" + name, interval, interval.multipliedBy(backoffIntervals), step);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private List<RetryLoop> loops() {
        return List.of(logLoop, baseLoop, checkLoop, ownerLoop);
    }

    ObjectStore store() {
        return store;
    }

    public void start() {
        loops().forEach(RetryLoop::start);
    }

    /** Reacts to a change of leadership without waiting for the interval. */
    public void wake() {
        logLoop.wake();
        ownerLoop.wake();
    }

    private void shipLog() throws IOException {
        if (isResigned) {
            return;
        }
        boolean wasResumed = shipper.isResumed();
        try {
            shipper.run();
        } finally {
            completeWaiters();
        }
        if (!wasResumed && shipper.isResumed()) {
            long _ = checks.request();
            baseLoop.wake();
            checkLoop.wake();
        }
    }

    private void verifyAndShip() {
        var _ = shipper.requestVerification();
        logLoop.wake();
    }

    private void completeWaiters() {
        for (Waiter waiter : waiters) {
            if (isClosed) {
                waiter.archived().completeExceptionally(new LogException.Unavailable("this member is closed", null));
            } else if (!member.isLeading()) {
                waiter.archived().completeExceptionally(new LogException.NotLeader(null));
            } else if (waiter.condition().getAsBoolean() && shipper.isResumed() && catalog.reaches(waiter.index())) {
                waiter.archived().complete(null);
            }
        }
    }

    private void keepBases() throws IOException {
        if (shipper.isResumed()) {
            keeper.run();
        }
    }

    private void checkObjects() throws IOException {
        if (!shipper.isResumed()) {
            return;
        }
        boolean isAwaited = checks.isRequested();
        checks.runIfDue(checkSchedule, existence::run);
        if (isAwaited) {
            logLoop.wake();
            baseLoop.wake();
        }
    }

    private void keepOwnership() throws IOException {
        if (isResigned) {
            try {
                ownership.release();
            } finally {
                released.complete(null);
            }
        } else if (!member.isLeading() || shipper.isDiverged()) {
            ownership.release();
        } else if (ownership.isHeld() ? !ownership.confirm() : ownership.isWaiting()) {
            logLoop.wake();
        }
    }

    /** Cancels the caller's step if this member is not the owner. The log's thread then finds out why, and reports it. */
    private void requireOwnership() throws IOException {
        if (shipper.isDiverged() || !ownership.confirm()) {
            logLoop.wake();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this member does not own the archive");
        }
    }

    /** Archives an entry that no copy of this cluster has. */
    private void markHistory() {
        try {
            member.appendEntry().run();
        } catch (LogException e) {
            LOG.debug("no entry was appended; the other writer will repeat its request", e);
        }
    }

    /** Returns the first entry that the Raft log should keep for the archive, or {@link Long#MAX_VALUE}. */
    public long neededIndex() {
        return catalog.neededIndex(member.logStart());
    }

    /** Returns how long a disk cleanup waits for the archive. */
    public Duration cleanupWait() {
        return options.cleanupWait();
    }

    public ArchiveStatus status() {
        boolean isLeader = member.isLeading();
        List<ArchiveStatus.Window> windows = shipper.isResumed() ? catalog.windows() : List.of();
        int gaps = windows.isEmpty() || !catalog.isExtendable(member.logStart()) ? windows.size() : windows.size() - 1;
        boolean isOwn = !shipper.isDiverged();
        Notices notices = catalog.notices();
        return new ArchiveStatus(
                store.location(),
                options.keys().isEncrypting(),
                isLeader,
                isLeader ? shipper.lag() : Duration.ZERO,
                windows,
                gaps,
                isOwn ? catalog.lastBase() : null,
                catalog.lastDrillMillis(),
                notices.failedDrillAfter(catalog.lastDrillMillis()),
                notices.isVersioned(),
                isOwn
                        ? new ArchiveStatus.ErasureMarks(catalog.erasures().through(), catalog.expiredThrough())
                        : new ArchiveStatus.ErasureMarks(CommitTs.ZERO, CommitTs.ZERO),
                failure(),
                loops().stream().mapToLong(RetryLoop::failures).sum(),
                store.sentBytes());
    }

    private @Nullable String failure() {
        for (RetryLoop loop : loops()) {
            String failure = loop.failure();
            if (failure != null) {
                return failure;
            }
        }
        return shipper.isResumed() ? catalog.damage() : null;
    }

    /**
     * Completes when a restore reaches the entries that are applied once the read barrier has passed, and the objects that it needs have
     * been found in the store. Fails if leadership is lost.
     */
    public CompletableFuture<ArchiveStatus> sync(CompletableFuture<Void> barrier) {
        return sync(barrier, () -> () -> true);
    }

    /** Like {@link #sync}, but also waits for a new base. If {@code isFull}, that base reuses no pieces. */
    public CompletableFuture<ArchiveStatus> takeBase(CompletableFuture<Void> barrier, boolean isFull) {
        return sync(barrier, () -> keeper.request(isFull));
    }

    private CompletableFuture<ArchiveStatus> sync(CompletableFuture<Void> barrier, Supplier<BooleanSupplier> work) {
        var result = new CompletableFuture<ArchiveStatus>();
        var _ = barrier.thenCompose(passed -> {
                    BooleanSupplier isDone = work.get();
                    BooleanSupplier isVerified = shipper.requestVerification();
                    long check = checks.request();
                    CompletableFuture<Void> uploaded = uploadApplied(
                            () -> isDone.getAsBoolean() && isVerified.getAsBoolean() && checks.isDone(check));
                    var unusedRelease = result.whenComplete((status, failure) -> uploaded.cancel(false));
                    return uploaded;
                })
                .thenApply(uploaded -> status())
                .whenComplete((status, failure) -> {
                    if (failure == null) {
                        result.complete(status);
                    } else {
                        result.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                });
        return result;
    }

    private CompletableFuture<Void> uploadApplied(BooleanSupplier condition) {
        var uploaded = new CompletableFuture<Void>();
        waiters.add(new Waiter(member.replica().entries().reached(), condition, uploaded));
        var _ = uploaded.whenComplete(
                (done, failure) -> waiters.removeIf(waiter -> waiter.archived().isDone()));
        completeWaiters();
        logLoop.wake();
        baseLoop.wake();
        checkLoop.wake();
        return uploaded;
    }

    /** Gives a leader that is stopping a moment to upload its last entries, unless the archive is failing or behind. */
    public void drain() {
        if (!shipper.isResumed()
                || logLoop.failure() != null
                || shipper.lag().compareTo(options.interval().multipliedBy(2)) > 0) {
            return;
        }
        try {
            uploadApplied(() -> true).get(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("stopping before the last entries are archived member={}", member.id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops uploading, and releases the archive so that the next leader need not wait for this member. */
    public void resign() {
        isResigned = true;
        ownerLoop.wake();
        try {
            released.get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("stopping before the archive is released member={}", member.id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the threads, and abandons their calls in flight. */
    @Override
    public void close() {
        loops().forEach(RetryLoop::stop);
        store.close();
        isClosed = true;
        completeWaiters();
    }
}
