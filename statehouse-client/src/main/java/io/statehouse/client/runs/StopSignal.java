package io.statehouse.client.runs;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stop of one attempt, which ends its model calls. */
final class StopSignal {
    private final CompletableFuture<RunCancelledException> stop = new CompletableFuture<>();
    private final Set<Thread> blocked = new HashSet<>();
    private volatile @Nullable RunCancelledException cause;

    synchronized void set(RunCancelledException stopped) {
        if (cause == null) {
            cause = stopped;
            blocked.forEach(Thread::interrupt);
            // Its listeners run the application's code, which must not delay the worker's other stops.
            // The common pool may be full of the very calls that are to be stopped.
            var thread = new Thread(() -> stop.complete(stopped), "statehouse-stop");
            thread.setDaemon(true);
            thread.start();
        }
    }

    boolean isSet() {
        return cause != null;
    }

    CompletableFuture<RunCancelledException> future() {
        return stop.copy();
    }

    void check() {
        if (cause != null) {
            throw cause;
        }
    }

    /** Runs a blocking call, which a stop interrupts. A call that ignores the interrupt returns its result. */
    <T> T interrupting(Supplier<T> call) {
        synchronized (this) {
            check();
            blocked.add(Thread.currentThread());
        }
        try {
            return call.get();
        } catch (Exception failure) {
            // OpenAI's client is Kotlin, and throws an undeclared InterruptedException from its backoff.
            check();
            throw failure;
        } finally {
            synchronized (this) {
                blocked.remove(Thread.currentThread());
                if (isSet()) {
                    var _ = Thread.interrupted();
                }
            }
        }
    }
}
