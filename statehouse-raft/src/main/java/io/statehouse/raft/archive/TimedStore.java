package io.statehouse.raft.archive;

import io.statehouse.proto.file.FileProblem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of a store on other threads, so that they time out and can be interrupted even if the store ignores interrupts, as
 * a hung network mount does. It also counts the uploaded bytes.
 */
final class TimedStore implements ObjectStore {
    /** Bounds the threads and the objects that blocked calls hold. */
    private static final int CALLS_MAX = 8;

    private static final long IDLE_SECONDS = 60;

    private final ObjectStore store;
    private final Duration timeout;
    private final ExecutorService threads;
    private final AtomicLong sentBytes = new AtomicLong();

    TimedStore(ObjectStore store, String threadName, Duration timeout) {
        this.store = store;
        this.timeout = timeout;
        this.threads = new ThreadPoolExecutor(
                0,
                CALLS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Thread.ofPlatform().name(threadName).daemon().factory());
    }

    long sentBytes() {
        return sentBytes.get();
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        long _ = call("uploading " + name, () -> {
            store.put(name, contents);
            return sentBytes.addAndGet(contents.length);
        });
    }

    @Override
    public void create(String name, byte[] contents) throws IOException {
        long _ = call("uploading " + name, () -> {
            store.create(name, contents);
            return sentBytes.addAndGet(contents.length);
        });
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        return call("downloading " + name, () -> Optional.ofNullable(store.get(name)))
                .orElse(null);
    }

    @Override
    public List<Listed> list(String prefix, String after, int max) throws IOException {
        return call("listing " + prefix, () -> store.list(prefix, after, max));
    }

    @Override
    public void delete(String name) throws IOException {
        boolean _ = call("deleting " + name, () -> {
            store.delete(name);
            return true;
        });
    }

    @Override
    public boolean isVersioned(String probe) throws IOException {
        return call("testing for versioning with " + probe, () -> store.isVersioned(probe));
    }

    @Override
    public Retained retained(String prefix, String after) throws IOException {
        return call("listing the versions in " + prefix, () -> store.retained(prefix, after));
    }

    private <T> T call(String action, Callable<T> work) throws IOException {
        Future<T> result;
        try {
            result = threads.submit(work);
        } catch (RejectedExecutionException e) {
            throw new IOException(action + " failed: " + CALLS_MAX + " earlier calls have not returned", e);
        }
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            String reason = e.getCause() instanceof Exception cause ? FileProblem.of(cause) : e.getMessage();
            throw new IOException(action + " failed: " + reason, e.getCause());
        } catch (TimeoutException e) {
            throw new IOException(action + " timed out after " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(action + " was canceled");
        } finally {
            result.cancel(true);
        }
    }

    /** Interrupts the calls in flight. The underlying store stays open. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
