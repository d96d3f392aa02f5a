package io.statehouse.raft.backup;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.archive.BadObjectException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToLongFunction;

/** Downloads objects in parallel ahead of a single reader, which receives them in order. */
final class Prefetch<T> implements AutoCloseable {
    private static final int THREADS = 8;
    private static final int OBJECTS_AHEAD = 32;
    private static final long BYTES_AHEAD = 48L << 20;
    private static final int ATTEMPTS = 3;
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    private final Iterator<T> remaining;
    private final ToLongFunction<T> sizes;
    private final Download<T> download;
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().name("archive-download").daemon().factory());
    private long bytesInFlight;

    interface Download<T> {
        byte[] get(T object) throws IOException;
    }

    private record InFlight(Future<byte[]> contents, long bytes) {}

    Prefetch(List<T> objects, ToLongFunction<T> sizes, Download<T> download) {
        this.remaining = objects.iterator();
        this.sizes = sizes;
        this.download = download;
    }

    /** Returns the contents of the next object. */
    byte[] next() throws IOException {
        while (remaining.hasNext() && inFlight.size() < OBJECTS_AHEAD && bytesInFlight < BYTES_AHEAD) {
            T object = remaining.next();
            inFlight.add(new InFlight(threads.submit(() -> retrying(object)), sizes.applyAsLong(object)));
            bytesInFlight += inFlight.getLast().bytes();
        }
        InFlight first = inFlight.remove();
        bytesInFlight -= first.bytes();
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return first.contents().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        }
    }

    /** One failed request must not end a restore that has run for an hour. */
    private byte[] retrying(T object) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return download.get(object);
            } catch (IOException e) {
                if (e instanceof BadObjectException || attempt == ATTEMPTS || !ConditionWait.isOver(BACKOFF)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
