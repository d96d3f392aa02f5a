package io.statehouse.raft.archive;

import io.statehouse.raft.archive.WriterRecord.State;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader the only writer of its cluster's archive. Thread-safe.
 *
 * <p>A copy of the cluster's disks looks like a successor, except that the previous owner is still running. A leader that finds a claim
 * that was not released therefore requests the archive, and takes over only if the owner does not respond. An owner responds by renewing
 * its claim and archiving a new log entry. The copy lacks that entry, so it fails its {@link HistoryCheck} from then on.
 */
final class Ownership {
    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

    private final ClusterArchive archive;
    private final String writer;
    private final Duration takeoverWait;
    private final LongSupplier nanos;
    private final Runnable onRequest;

    /** Held during calls of the store, so waiting for it must be interruptible. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile @Nullable WriterRecord claim;

    /** The unanswered request that this writer is timing. */
    private volatile @Nullable Request request;

    /** Whether an owner has responded to this writer's request. */
    private volatile boolean isContested;

    private record Request(long number, long seenNanos) {}

    /**
     * Creates an object that owns nothing yet.
     *
     * @param takeoverWait how long an owner has to respond
     * @param onRequest adds an entry to the log; called when another writer has requested the archive from this one
     */
    Ownership(ClusterArchive archive, String writer, Duration takeoverWait, LongSupplier nanos, Runnable onRequest) {
        this.archive = archive;
        this.writer = writer;
        this.takeoverWait = takeoverWait;
        this.nanos = nanos;
        this.onRequest = onRequest;
    }

    boolean isHeld() {
        return claim != null;
    }

    boolean isWaiting() {
        return request != null;
    }

    boolean isContested() {
        return isContested;
    }

    /** Takes the next step toward ownership without waiting, and returns whether this writer is the owner. */
    boolean tryAcquire() throws IOException {
        lock();
        try {
            WriterRecord last = WriterRecord.last(archive);
            if (last != null && isOwn(last)) {
                keep(last);
            } else if (last == null || last.state() == State.RELEASED || isOverdue(last)) {
                hold(new WriterRecord(last == null ? 1 : last.number() + 1, State.HELD, writer));
            } else {
                await(last);
            }
            return isHeld();
        } finally {
            lock.unlock();
        }
    }

    private boolean isOwn(WriterRecord last) {
        return last.state() != State.RELEASED && last.writer().equals(writer);
    }

    private boolean isOverdue(WriterRecord last) {
        Request timed = request;
        return timed != null
                && last.state() == State.REQUESTED
                && timed.number() == last.number()
                && nanos.getAsLong() - timed.seenNanos() >= takeoverWait.toNanos();
    }

    private void await(WriterRecord last) throws IOException {
        Request timed = request;
        long number = last.number();
        if (last.state() == State.HELD) {
            isContested = timed != null;
            LOG.info(
                    "requesting the archive from its last writer, which has {} ms to respond", takeoverWait.toMillis());
            boolean _ = append(last.next(State.REQUESTED));
            number++;
        }
        if (timed == null || timed.number() != number) {
            request = new Request(number, nanos.getAsLong());
        }
    }

    /** Restarts the wait for an owner, which may have been unable to reach the store too. */
    void forgetRequest() {
        request = null;
        isContested = false;
    }

    /** Reads the store to confirm that this writer is still the owner, and responds to a request. */
    boolean confirm() throws IOException {
        WriterRecord held = claim;
        if (held == null) {
            return false;
        }
        // The claim is read too, because a store without conditional writes lets a rival replace it.
        if (WriterRecord.read(archive, held.number() + 1) == null
                && held.equals(WriterRecord.read(archive, held.number()))) {
            return true;
        }
        lock();
        try {
            if (isHeld()) {
                WriterRecord last = WriterRecord.last(archive);
                if (last != null && isOwn(last)) {
                    keep(last);
                } else {
                    LOG.warn("this member no longer owns the archive");
                    claim = null;
                }
            }
            return isHeld();
        } finally {
            lock.unlock();
        }
    }

    private void keep(WriterRecord own) throws IOException {
        if (own.state() == State.HELD) {
            claim = own;
            forgetRequest();
            return;
        }
        LOG.warn("another writer has requested this cluster's archive; is a copy of a data directory running"
                + " with the same archive.url?");
        onRequest.run();
        hold(own.next(State.HELD));
    }

    private void hold(WriterRecord next) throws IOException {
        claim = append(next) ? next : null;
        forgetRequest();
    }

    /** Lets the next leader take over without waiting. If the store fails, this writer still stops being the owner. */
    void release() throws IOException {
        forgetRequest();
        if (!isHeld()) {
            return;
        }
        lock();
        try {
            claim = null;
            WriterRecord last = WriterRecord.last(archive);
            if (last != null && isOwn(last)) {
                boolean _ = append(last.next(State.RELEASED));
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean append(WriterRecord record) throws IOException {
        try {
            return record.append(archive);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            // The store may be full, and only an owner runs expiry. This makes room for the next attempt.
            try {
                archive.deleteOldMarkers(WriterRecord.PREFIX, 1);
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    private void lock() throws InterruptedIOException {
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the check of the archive's owner was canceled");
        }
    }
}
