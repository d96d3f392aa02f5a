package io.statehouse.raft.archive;

import io.statehouse.statemachine.LogPosition;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a log object. They are a zlib stream of the entries, each as term (8 bytes), length (4 bytes) and batch, followed
 * by the {@link StateHashes} if the name has an end mark. Ratis's own entries have length 0.
 *
 * @param hashes the state after the last entry, or null if it is not known
 */
public record LogObject(List<Entry> entries, @Nullable StateHashes hashes) {
    /**
     * One log entry.
     *
     * @param batch empty for an entry without commands
     */
    public record Entry(LogPosition position, ByteBuffer batch) {}

    static LogObject decode(LogName name, byte[] contents) throws IOException {
        try (var in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(contents))))) {
            List<Entry> entries = new ArrayList<>();
            long bytes = 0;
            for (long index = name.first(); index <= name.last(); index++) {
                var position = new LogPosition(in.readLong(), index);
                int length = in.readInt();
                bytes += Writer.ENTRY_HEADER_BYTES + (long) length;
                if (length < 0 || bytes > ObjectStore.OBJECT_BYTES_MAX) {
                    throw new IOException("entry " + index + " has length " + length);
                }
                byte[] batch = new byte[length];
                in.readFully(batch);
                entries.add(new Entry(position, ByteBuffer.wrap(batch)));
            }
            return new LogObject(entries, name.end() == null ? null : StateHashes.read(in));
        }
    }

    /** Compresses entries as they are added. */
    static final class Writer implements AutoCloseable {
        private static final int ENTRY_HEADER_BYTES = Long.BYTES + Integer.BYTES;
        private static final int BUFFER_BYTES = 32 << 10;

        private final ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        private final DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new DeflaterOutputStream(compressed, deflater, BUFFER_BYTES), BUFFER_BYTES));

        void add(long term, ByteString batch) throws IOException {
            out.writeLong(term);
            out.writeInt(batch.size());
            batch.writeTo(out);
        }

        /** Returns the size so far, before compression. */
        int bytes() {
            return out.size();
        }

        byte[] finish(@Nullable StateHashes hashes) throws IOException {
            if (hashes != null) {
                hashes.write(out);
            }
            out.close();
            return compressed.toByteArray();
        }

        @Override
        public void close() {
            deflater.end();
        }
    }
}
