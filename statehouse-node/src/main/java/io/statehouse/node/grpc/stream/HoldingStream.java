package io.statehouse.node.grpc.stream;

import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.StatusMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Sends a stream that holds a contended resource, one step per task and only while the client is ready for more.
 *
 * <p>The resource is always released: on completion, on cancellation, and when the client stalls for too long.
 *
 * @param <H> the resource type
 * @param <M> the message type
 */
public abstract class HoldingStream<H, M> {
    private final ServerCallStreamObserver<M> observer;
    private final Duration stallMax;
    private final String lost;
    private final SerialTasks<H> steps;

    private volatile boolean isCancelled;

    // Accessed only by steps.
    private CompletableFuture<Void> waiting = CompletableFuture.completedFuture(null);
    private long tookNanos;
    private boolean isOver;

    /**
     * Creates the stream.
     *
     * @param lost describes the consequence in the error sent to a client that stalls for too long
     */
    HoldingStream(ServerCallStreamObserver<M> observer, Duration stallMax, String lost, Executor executor) {
        this.observer = observer;
        this.stallMax = stallMax;
        this.lost = lost;
        this.steps = new SerialTasks<>(executor, this::advance, this::fail);
    }

    /** Must be called before the call's handler returns. */
    public void start(CompletableFuture<H> opened) {
        observer.setOnCancelHandler(() -> {
            isCancelled = true;
            steps.wake();
        });
        steps.start(observer, opened.whenComplete((from, failure) -> tookNanos = System.nanoTime()));
    }

    /** Sends the next message, or {@link #finish finishes}. */
    abstract void step(H from) throws IOException;

    /** Releases the resource. Called a second time if sending the last message fails. */
    abstract void release(H from);

    void send(M message) {
        observer.onNext(message);
    }

    /**
     * Releases the resource, then sends the last message, because the client may start another such call immediately.
     */
    void finish(H from, M message) {
        release(from);
        observer.onNext(message);
        isOver = true;
        observer.onCompleted();
    }

    private boolean advance(H from) throws IOException {
        if (isOver) {
            return false;
        }
        if (isCancelled) {
            end();
            return false;
        }
        waiting.cancel(false);
        if (!observer.isReady()) {
            awaitReader();
            return false;
        }
        step(from);
        tookNanos = System.nanoTime();
        return !isOver;
    }

    /** Schedules a wake-up at the stall timeout, in case the client does not become ready. Throws if it has passed. */
    private void awaitReader() {
        long leftMillis = stallMax.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - tookNanos);
        if (leftMillis <= 0) {
            throw Refusals.tooSlow(stallMax.toMillis(), lost);
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        waiting = next;
        var _ = next.completeOnTimeout(null, leftMillis, TimeUnit.MILLISECONDS).thenRun(steps::wake);
    }

    private void fail(Throwable failure) {
        if (!isOver) {
            end();
            observer.onError(StatusMapper.toStatus(failure));
        }
    }

    private void end() {
        isOver = true;
        waiting.cancel(false);
        H from = steps.source();
        if (from != null) {
            release(from);
        }
    }
}
