package io.statehouse.cluster.bench.trace;

import io.statehouse.cluster.Io;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Records when each thread of a process reaches a trace point. The last {@value #MARKS_MAX} marks are kept in a file
 * that other processes can read concurrently.
 *
 * <p>Times come from {@link System#nanoTime}, which all processes on a Linux machine share.
 */
public final class Marks {
    static final int MARKS_MAX = 1 << 18;
    private static final int MARK_BYTES = 128;
    private static final int NAME_BYTES_MAX = MARK_BYTES - Long.BYTES - 2 * Integer.BYTES;

    private static volatile @Nullable Marks own;

    private final ByteBuffer ring;
    private final AtomicInteger next = new AtomicInteger();

    /** One thread's arrival at a trace point. */
    public record Mark(long nanos, Place place, String thread) {}

    Marks(Path file) {
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ring = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) MARKS_MAX * MARK_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts recording this process's marks in a file. */
    static void keepIn(Path file) {
        own = new Marks(file);
    }

    /** Records that this thread has reached a trace point. Public because the instrumented classes call it. */
    public static void add(int place) {
        Marks marks = own;
        if (marks != null) {
            marks.add(System.nanoTime(), place, Thread.currentThread().getName());
        }
    }

    void add(long nanos, int place, String thread) {
        int at = (next.getAndIncrement() & (MARKS_MAX - 1)) * MARK_BYTES;
        byte[] name = thread.getBytes(StandardCharsets.US_ASCII);
        int length = Math.min(name.length, NAME_BYTES_MAX);
        ring.putLong(at, nanos);
        ring.putInt(at + Long.BYTES, place);
        ring.putInt(at + Long.BYTES + Integer.BYTES, length);
        ring.put(at + MARK_BYTES - NAME_BYTES_MAX, name, 0, length);
    }

    /** Reads a process's marks, oldest first. */
    @SuppressWarnings("EnumOrdinal") // the agent that wrote the marks ran the same classes
    public static List<Mark> read(Path file) {
        var ring = ByteBuffer.wrap(Io.read(() -> Files.readAllBytes(file)));
        List<Mark> marks = new ArrayList<>();
        for (int at = 0; at < ring.capacity(); at += MARK_BYTES) {
            long nanos = ring.getLong(at);
            if (nanos != 0) {
                byte[] name = new byte[ring.getInt(at + Long.BYTES + Integer.BYTES)];
                ring.get(at + MARK_BYTES - NAME_BYTES_MAX, name);
                marks.add(new Mark(
                        nanos,
                        Place.values()[ring.getInt(at + Long.BYTES)],
                        new String(name, StandardCharsets.US_ASCII)));
            }
        }
        marks.sort(Comparator.comparingLong(Mark::nanos));
        return marks;
    }
}
