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

/** The work of a stream, a step per task: steps never overlap, and a request for work while one runs leads to one more. */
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
        /** Does it; answers whether there is more to do at once. */
        boolean advance(T source) throws IOException;
    }

    /** @param failed hears why the source did not open, what a step throws, and that this node is stopping */
    SerialTasks(Executor executor, Step<T> step, Consumer<Throwable> failed) {
        // What is logged in a step names the call it is a step of.
        this.executor = Context.currentContextExecutor(executor);
        this.step = step;
        this.failed = failed;
    }

    /** Begins when what the stream sends is there. Must be called before the call's handler returns. */
    void start(ServerCallStreamObserver<?> observer, CompletableFuture<T> opened) {
        observer.setOnReadyHandler(this::wake);
        var unused = opened.whenComplete((opening, failure) -> {
            if (failure != null) {
                failed.accept(failure);
            } else {
                source = opening;
                wake();
            }
        });
    }

    /** What the stream sends; null until it is there. */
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
