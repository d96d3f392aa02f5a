package io.statehouse.node.grpc.stream;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.statehouse.node.error.Refusals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a stream's steps serially, one per task; a wake-up during a step schedules one more step. */
final class SerialTasks<T> {
    private final Executor executor;
    private final Step<T> step;
    private final Consumer<Throwable> failed;

    /** Above zero while a step runs or waits to run, so that no wake-up is lost. */
    private final AtomicInteger wakeUps = new AtomicInteger();

    private volatile @Nullable T source;

    /** A bounded piece of work. */
    @FunctionalInterface
    interface Step<T> {
        /** Runs the step, and returns whether another should run immediately. */
        boolean advance(T source) throws IOException;
    }

    /**
     * Creates the runner.
     *
     * @param failed receives a failure to open the source, an exception from a step, or the error that the node is
     *     stopping
     */
    SerialTasks(Executor executor, Step<T> step, Consumer<Throwable> failed) {
        // Propagate the call's context, so that a step's log messages identify the call.
        this.executor = Context.currentContextExecutor(executor);
        this.step = step;
        this.failed = failed;
    }

    /** Runs the first step once the source is open. Must be called before the call's handler returns. */
    void start(ServerCallStreamObserver<?> observer, CompletableFuture<T> opened) {
        observer.setOnReadyHandler(this::wake);
        var _ = opened.whenComplete((opening, failure) -> {
            if (failure != null) {
                failed.accept(failure);
            } else {
                source = opening;
                wake();
            }
        });
    }

    /** Returns the stream's source, or null until it is open. */
    @Nullable
    T source() {
        return source;
    }

    void wake() {
        if (source != null && wakeUps.getAndIncrement() == 0) {
            execute();
        }
    }

    private void execute() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException e) {
            failed.accept(Refusals.notReady("this node is stopping"));
        }
    }

    private void run() {
        int seen = wakeUps.get();
        boolean continues = false;
        try {
            continues = step.advance(Objects.requireNonNull(source));
        } catch (IOException e) {
            failed.accept(new UncheckedIOException(e));
        } catch (RuntimeException e) {
            failed.accept(e);
        }
        if (continues || wakeUps.addAndGet(-seen) != 0) {
            execute();
        }
    }
}
