package io.statehouse.node.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Appends lines to an audit file on a dedicated thread, with one fsync for all queued lines. */
public final class AuditWriter implements AutoCloseable {
    private static final Duration END_WITHIN = Duration.ofSeconds(10);

    private final AuditFile file;
    private final ConcurrentLinkedQueue<Line> waiting = new ConcurrentLinkedQueue<>();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("statehouse-audit").daemon().factory());

    public AuditWriter(AuditFile file) {
        this.file = file;
    }

    private record Line(String text, CompletableFuture<String> place) {}

    /**
     * Queues a line. The future completes with the line's number and hash once it is durable, or fails with an
     * {@link UncheckedIOException}.
     */
    public CompletableFuture<String> write(String text) {
        Line line = new Line(text, new CompletableFuture<>());
        waiting.add(line);
        try {
            thread.execute(this::writeWaiting);
        } catch (RejectedExecutionException e) {
            line.place.completeExceptionally(new UncheckedIOException(new IOException("the audit log is closed", e)));
        }
        return line.place;
    }

    private void writeWaiting() {
        Map<Line, String> written = new LinkedHashMap<>();
        for (Line line = waiting.poll(); line != null; line = waiting.poll()) {
            try {
                written.put(line, file.append(line.text));
            } catch (UncheckedIOException e) {
                line.place.completeExceptionally(e);
            }
        }
        if (written.isEmpty()) {
            return;
        }
        try {
            file.fsync();
        } catch (UncheckedIOException e) {
            written.keySet().forEach(line -> line.place.completeExceptionally(e));
            return;
        }
        written.forEach((line, place) -> line.place.complete(place));
    }

    /** Stops accepting lines, waits for the queued ones to be written, and closes the file. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(END_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            file.close();
        }
    }
}
