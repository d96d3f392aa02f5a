package io.statehouse.cluster.check.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a history line by line during the run, so that it survives if the harness is killed.
 *
 * <p>A call is written before it is sent, so a call in flight at a crash has an unknown outcome instead of being lost.
 * Each line is handed to the operating system before its method returns. Timestamps are taken on entry to {@link
 * #called} and {@link #returned}, so a window is never narrower than the real one. Thread-safe.
 */
public final class HistoryWriter implements AutoCloseable {
    private final FileChannel file;
    private final LongSupplier nanos;

    /** Guarded by this, like the file, so that lines do not interleave. */
    private long ids;

    private HistoryWriter(FileChannel file, LongSupplier nanos) {
        this.file = file;
        this.nanos = nanos;
    }

    /** Creates the file. Fails if it exists, so that an earlier history is never overwritten. */
    public static HistoryWriter create(Path path, LongSupplier nanos) throws IOException {
        return new HistoryWriter(
                FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), nanos);
    }

    /** Records a call that is about to be sent, and returns its id. */
    public long called(int process, Load load, Request request) {
        long at = nanos.getAsLong();
        synchronized (this) {
            long id = ++ids;
            write(new HistoryLine.Called(id, process, load, at, request));
            return id;
        }
    }

    /** Records the outcome of a call. */
    public void returned(long id, Outcome outcome, AnsweredBy endpoint, @Nullable Response response) {
        long at = nanos.getAsLong();
        write(new HistoryLine.Returned(id, at, outcome, endpoint, response));
    }

    public long nanos() {
        return nanos.getAsLong();
    }

    /** Returns an id that is unique in this history, for example for a watch stream. */
    public synchronized long nextId() {
        return ++ids;
    }

    /** Records any other line. */
    public synchronized void write(HistoryLine line) {
        byte[] text = RecordJson.encode(line);
        ByteBuffer bytes = ByteBuffer.allocate(text.length + 1);
        bytes.put(text).put((byte) '\n').flip();
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the history; what follows would prove nothing", e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
