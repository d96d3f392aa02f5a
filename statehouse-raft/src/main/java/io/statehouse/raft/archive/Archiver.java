package io.statehouse.raft.archive;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.LogException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's part of the continuous backup on two threads: one for the log, and one for bases and expiry, so that a long upload
 * never delays the log. No method of this class waits for the store, except briefly {@link #drain}.
 */
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SURVEY_INTERVAL = Duration.ofHours(1);
    private static final int LOG_BACKOFF_INTERVALS = 4;

    /** Each attempt at a base flushes the state, so it backs off further. */
    private static final int BASE_BACKOFF_INTERVALS = 32;

    private final ArchiveOptions options;
    private final ArchivedMember member;
    private final TimedStore store;
    private final Catalog catalog;
    private final LogShipper shipper;
    private final BaseUpload bases;
    private final Expiry expiry;
    private final RetryLoop logLoop;
    private final RetryLoop baseLoop;
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    /** This field and the next are accessed only by the base thread. */
    private final Schedule surveys = new Schedule(SURVEY_INTERVAL);

    private boolean isExpiryDue;

    /** Waits until a restore reaches an index. */
    private record Waiter(long index, CompletableFuture<Void> archived) {}

    public Archiver(ArchiveOptions options, UUID clusterId, ArchivedMember member) {
        this.options = options;
        this.member = member;
        this.store = new TimedStore(options.store(), member.id() + "-archive-io", CALL_TIMEOUT);
        // A member reads manifests only to keep their pieces, so it accepts those from before encryption was enabled.
        var archive = new ClusterArchive(store, options.keys().orPlain(), clusterId.toString());
        this.catalog = new Catalog(archive);
        this.shipper = new LogShipper(member, archive, catalog, options.interval(), () -> !waiters.isEmpty());
        this.bases = new BaseUpload(member, archive, catalog);
        this.expiry = new Expiry(archive, catalog, options.keep(), member::isLeading);
        Duration interval = options.interval();
        this.logLoop = new RetryLoop(
                member.id() + "-archive-log", interval, interval.multipliedBy(LOG_BACKOFF_INTERVALS), this::shipLog);
        this.baseLoop = new RetryLoop(
                member.id() + "-archive-base",
                interval,
                interval.multipliedBy(BASE_BACKOFF_INTERVALS),
                this::keepBases);
    }

    public void start() {
        logLoop.start();
        baseLoop.start();
    }

    /** Starts uploading without waiting for the interval, for example because this member has become the leader. */
    public void wake() {
        logLoop.wake();
    }

    private void shipLog() throws IOException {
        boolean wasResumed = shipper.isResumed();
        try {
            shipper.run();
        } finally {
            completeWaiters();
        }
        if (!wasResumed && shipper.isResumed()) {
            baseLoop.wake();
        }
    }

    private void completeWaiters() {
        for (Waiter waiter : waiters) {
            if (isClosed) {
                waiter.archived().completeExceptionally(new LogException.Unavailable("this member is closed", null));
            } else if (!member.isLeading()) {
                waiter.archived().completeExceptionally(new LogException.NotLeader(null));
            } else if (shipper.isResumed() && catalog.restorableIndex() >= waiter.index()) {
                waiter.archived().complete(null);
            }
        }
    }

    private void keepBases() throws IOException {
        if (!shipper.isResumed()) {
            return;
        }
        if (!catalog.isSurveyed()) {
            surveys.expire();
        }
        surveys.runIfDue(() -> {
            catalog.survey();
            isExpiryDue = true;
        });
        try {
            if (isBaseDue()) {
                bases.run(logLoop::wake);
                isExpiryDue = true;
                logLoop.wake();
            }
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            // The store may be full, and then only expiry makes room.
            try {
                expireIfDue();
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
        expireIfDue();
    }

    private void expireIfDue() throws IOException {
        if (isExpiryDue) {
            expiry.run();
            isExpiryDue = false;
        }
    }

    /** An idle cluster takes bases too. They cost little, and without them erased data would never expire. */
    private boolean isBaseDue() {
        BaseName newest = catalog.newestBase();
        if (newest == null) {
            return true;
        }
        if (!catalog.isExtendable(member.logStart())) {
            LOG.warn("the archive has a gap, taking a new base member={}", member.id());
            return true;
        }
        long ageMillis = Math.abs(member.clock().millis() - newest.mark().wallMillis());
        return ageMillis >= options.baseInterval().toMillis()
                || member.replica().commits().reached() - newest.mark().commit().value() >= options.baseCommits()
                || !newest.keyId().equals(options.keys().writer().id());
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
        String failure = logLoop.failure();
        return new ArchiveStatus(
                store.location(),
                options.keys().isEncrypting(),
                isLeader,
                isLeader ? shipper.lag() : Duration.ZERO,
                windows,
                gaps,
                catalog.lastBase(),
                catalog.lastDrillMillis(),
                new ArchiveStatus.ErasureMarks(catalog.erasures().through(), catalog.expiredThrough()),
                failure == null ? baseLoop.failure() : failure,
                logLoop.failures() + baseLoop.failures(),
                store.sentBytes());
    }

    /** Completes when a restore reaches the entries that are applied once the read barrier has passed. Fails if leadership is lost. */
    public CompletableFuture<ArchiveStatus> sync(CompletableFuture<Void> barrier) {
        var result = new CompletableFuture<ArchiveStatus>();
        var unused = barrier.thenCompose(passed -> {
                    CompletableFuture<Void> uploaded = uploadApplied();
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

    private CompletableFuture<Void> uploadApplied() {
        var uploaded = new CompletableFuture<Void>();
        waiters.add(new Waiter(member.replica().entries().reached(), uploaded));
        var unused = uploaded.whenComplete(
                (done, failure) -> waiters.removeIf(waiter -> waiter.archived().isDone()));
        completeWaiters();
        logLoop.wake();
        baseLoop.wake();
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
            uploadApplied().get(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("stopping before the last entries are archived member={}", member.id());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops both threads, and abandons their calls in flight. */
    @Override
    public void close() {
        logLoop.stop();
        baseLoop.stop();
        store.close();
        isClosed = true;
        completeWaiters();
    }
}
