package io.statehouse.cluster.bench.load;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Writes distinct large values sequentially until it is closed. */
public final class LargeWriter implements AutoCloseable {
    private static final int MIB = 1 << 20;
    private static final int NUMBER_CHARS = 16;

    private final StatehouseClient client;
    private final int mib;
    private final long startNanos = System.nanoTime();
    private final AtomicLong written = new AtomicLong();
    private final Thread thread;
    private volatile boolean isOver;
    private volatile @Nullable RuntimeException failure;

    private LargeWriter(StatehouseClient client, int mib) {
        this.client = client;
        this.mib = mib;
        this.thread = Thread.ofPlatform().name("large-writer").start(this::write);
    }

    /** Starts writing values of the given size. */
    public static LargeWriter start(StatehouseClient client, int mib) {
        return new LargeWriter(client, mib);
    }

    /** Returns a string of exactly this size whose parts differ from each other and from those of other numbers. */
    public static Json value(int bytes, long number) {
        StringBuilder text = new StringBuilder(bytes).append('"');
        for (long word = number << Integer.SIZE; text.length() + NUMBER_CHARS < bytes; word++) {
            String hex = Long.toHexString(word);
            text.append("0".repeat(NUMBER_CHARS - hex.length())).append(hex);
        }
        return Json.parse(
                text.append("x".repeat(bytes - 1 - text.length())).append('"').toString());
    }

    private void write() {
        try {
            for (long number = startNanos & 0xFFFF; !isOver; number++) {
                client.put("large", "k" + number % 3, value(mib * MIB, number));
                written.incrementAndGet();
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    public long written() {
        return written.get();
    }

    /** Returns the average write rate since the start. */
    public double mibPerSecond() {
        return written.get() * mib * 1e9 / (System.nanoTime() - startNanos);
    }

    /** Stops after the write in flight, and rethrows any failure. */
    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        RuntimeException failed = failure;
        if (failed != null) {
            throw new IllegalStateException("a large value was not written", failed);
        }
    }
}
