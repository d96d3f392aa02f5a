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
 * Sends a stream that holds something others wait for, a step per task and only while its reader is ready for more.
 *
 * <p>However it ends, what it holds is released: at its end, when the reader leaves, and when the reader takes nothing for too
 * long.
 *
 * @param <H> what it holds
 * @param <M> its messages
 */
public abstract class HoldingStream<H, M> {
    private final ServerCallStreamObserver<M> observer;
    private final Duration stallMax;
    private final String lost;
    private final SerialTasks<H> steps;

    private volatile boolean isCancelled;

    // Only for steps.
    private CompletableFuture<Void> waiting = CompletableFuture.completedFuture(null);
    private long tookNanos;
    private boolean isOver;

    /** @param lost what a reader is told that has taken nothing for too long */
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

    /** Called again where the last message cannot be sent. */
    abstract void release(H from);

    void send(M message) {
        observer.onNext(message);
    }

    /** Sends the last message. Its reader may begin the next such call at once, so what is held is free before. */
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

    /** The reader wakes the stream, or the time does. */
    private void awaitReader() {
        long leftMillis = stallMax.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - tookNanos);
        if (leftMillis <= 0) {
            throw Refusals.tooSlow(stallMax.toMillis(), lost);
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        waiting = next;
        var unused =
                next.completeOnTimeout(null, leftMillis, TimeUnit.MILLISECONDS).thenRun(steps::wake);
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
