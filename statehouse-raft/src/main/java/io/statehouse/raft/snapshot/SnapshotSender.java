package io.statehouse.raft.snapshot;

import io.statehouse.raft.StateCopy;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.disk.SnapshotDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a checkpoint of the current state to followers, at the speed of the reader. */
public final class SnapshotSender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** The limit on concurrent transfers, each of which pins files that RocksDB would otherwise delete. */
    private static final int TRANSFERS_MAX = 2;

    private static final int PIECE_BYTES = 1 << 20;
    private static final Duration STALL_MAX = Duration.ofSeconds(60);
    private static final Duration RESUME_WAIT = Duration.ofSeconds(60);
    private static final Duration IDLE_THREAD = Duration.ofSeconds(10);

    private final Replica replica;
    private final SnapshotDirectory directory;
    private final LongSupplier logStartIndex;
    private final KeptCheckpoint kept = new KeptCheckpoint(RESUME_WAIT);
    private final ExecutorService threads;

    /** The byte counts of all transfers since the sender was last idle. */
    private final AtomicReference<Sending> sending = new AtomicReference<>(Sending.NONE);

    /** The last log index in each checkpoint that is being sent. */
    private final Queue<Long> indexes = new ConcurrentLinkedQueue<>();

    /** The progress of the transfers in flight. */
    public record Sending(int transfers, long sentBytes, long allBytes) {
        static final Sending NONE = new Sending(0, 0, 0);

        Sending begun(long bytes) {
            return new Sending(transfers + 1, sentBytes, allBytes + bytes);
        }

        Sending sent(long bytes) {
            return new Sending(transfers, sentBytes + bytes, allBytes);
        }

        Sending ended() {
            return transfers == 1 ? NONE : new Sending(transfers - 1, sentBytes, allBytes);
        }
    }

    public SnapshotSender(String memberId, Replica replica, SnapshotDirectory directory, LongSupplier logStartIndex) {
        this.logStartIndex = logStartIndex;
        this.replica = replica;
        this.directory = directory;
        this.threads = new ThreadPoolExecutor(
                0,
                TRANSFERS_MAX,
                IDLE_THREAD.toSeconds(),
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform()
                        .name(memberId + "-snapshot-sender-", 0)
                        .daemon()
                        .factory());
    }

    public Sending sending() {
        return sending.get();
    }

    /** Returns the last log index of the oldest checkpoint in flight or kept, or {@link Long#MAX_VALUE} if there is none. */
    public long oldestIndex() {
        return indexes.stream().reduce(kept.index(), Math::min);
    }

    /**
     * Starts a transfer and returns at once.
     *
     * @param offer the files that the follower already has, as an encoded manifest; empty from an earlier release
     */
    public void send(byte[] offer, ServerCallStreamObserver<byte[]> follower) {
        var ready = new Semaphore(0);
        follower.setOnReadyHandler(ready::release);
        follower.setOnCancelHandler(ready::release);
        try {
            threads.execute(() -> sendCheckpoint(offer, follower, ready));
        } catch (RejectedExecutionException e) {
            follower.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription(TRANSFERS_MAX + " snapshots are already being sent")
                    .withCause(e)
                    .asRuntimeException());
        }
    }

    private void sendCheckpoint(byte[] offer, ServerCallStreamObserver<byte[]> follower, Semaphore ready) {
        try {
            List<StateCopy.FileSum> offered = offer.length == 0
                    ? List.of()
                    : SnapshotManifest.decode(offer).files();
            StateCopy resumed = offered.isEmpty() ? null : kept.resume(logStartIndex.getAsLong());
            // Verify file by file: verifying all files first would exceed the follower's idle timeout.
            try (StateCopy copy = resumed == null ? replica.copyFileByFile(directory) : resumed) {
                copy.skip(offered);
                transfer(copy, follower, ready);
                follower.onCompleted();
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("sending a snapshot failed; the follower will retry", e);
            follower.onError(
                    Status.ABORTED.withDescription(e.getMessage()).withCause(e).asRuntimeException());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            follower.onError(Status.CANCELLED.withCause(e).asRuntimeException());
        }
    }

    private void transfer(StateCopy copy, ServerCallStreamObserver<byte[]> follower, Semaphore ready)
            throws IOException, InterruptedException {
        long bytes = copy.bytes();
        Long index = copy.holds().position().index();
        boolean isComplete = false;
        indexes.add(index);
        kept.begin(copy);
        sending.updateAndGet(now -> now.begun(bytes));
        try {
            sendFiles(copy, follower, ready);
            isComplete = true;
        } finally {
            sending.updateAndGet(Sending::ended);
            kept.end(copy, isComplete);
            indexes.remove(index);
        }
    }

    private void sendFiles(StateCopy copy, ServerCallStreamObserver<byte[]> follower, Semaphore ready)
            throws IOException, InterruptedException {
        long skipped = 0;
        for (var piece = copy.next(PIECE_BYTES); piece != null; piece = copy.next(PIECE_BYTES)) {
            awaitReady(follower, ready);
            long bytes = piece.skippedBytes() + piece.bytes().remaining();
            follower.onNext(SnapshotFrame.of(piece).encode());
            skipped += piece.skippedBytes();
            sending.updateAndGet(now -> now.sent(bytes));
        }
        awaitReady(follower, ready);
        var sent = copy.files();
        follower.onNext(new SnapshotFrame.End(new SnapshotManifest(sent)).encode());
        LOG.info("snapshot sent files={} skipped_bytes={}", sent.size(), skipped);
    }

    private static void awaitReady(ServerCallStreamObserver<byte[]> follower, Semaphore ready)
            throws IOException, InterruptedException {
        while (!follower.isReady()) {
            if (follower.isCancelled()) {
                throw new IOException("the follower cancelled the transfer");
            }
            if (!ready.tryAcquire(STALL_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("the follower read nothing for " + STALL_MAX.toSeconds() + " seconds");
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        kept.close();
    }
}
