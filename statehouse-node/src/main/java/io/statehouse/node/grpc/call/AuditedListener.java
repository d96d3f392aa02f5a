package io.statehouse.node.grpc.call;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a call's handler once its audit entry is written. No thread waits for the disk: events of the call are queued
 * meanwhile.
 */
final class AuditedListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Supplier<CompletableFuture<Void>> audit;
    private final Consumer<Throwable> refusal;
    private final Executor threads;

    // Guarded by this.
    private final ArrayDeque<Runnable> later = new ArrayDeque<>(1);
    private boolean isWaiting;

    /** Wraps a handler that starts at half-close. If the audit write fails, {@code refusal} ends the call. */
    AuditedListener(
            ServerCall.Listener<Q> handler,
            Supplier<CompletableFuture<Void>> audit,
            Consumer<Throwable> refusal,
            Executor threads) {
        super(handler);
        this.audit = audit;
        this.refusal = refusal;
        this.threads = threads;
    }

    @Override
    public void onHalfClose() {
        synchronized (this) {
            isWaiting = true;
        }
        var _ = audit.get().whenCompleteAsync((written, failure) -> begin(failure), threads);
    }

    private void begin(@Nullable Throwable failure) {
        try {
            if (failure == null) {
                super.onHalfClose();
            } else {
                refusal.accept(failure);
            }
        } catch (RuntimeException | Error e) {
            refusal.accept(e);
        }
        for (Runnable event = next(); event != null; event = next()) {
            event.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = later.poll();
        isWaiting = next != null;
        return next;
    }

    private void deliver(Runnable event) {
        synchronized (this) {
            if (isWaiting) {
                later.add(event);
                return;
            }
        }
        event.run();
    }

    @Override
    public void onReady() {
        deliver(super::onReady);
    }

    @Override
    public void onCancel() {
        deliver(super::onCancel);
    }

    @Override
    public void onComplete() {
        deliver(super::onComplete);
    }
}
