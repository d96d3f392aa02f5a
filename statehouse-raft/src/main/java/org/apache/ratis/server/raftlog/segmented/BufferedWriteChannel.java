/*
 * Licensed to the Apache Software Foundation (ASF) under one
 * or more contributor license agreements.  See the NOTICE file
 * distributed with this work for additional information
 * regarding copyright ownership.  The ASF licenses this file
 * to you under the Apache License, Version 2.0 (the
 * "License"); you may not use this file except in compliance
 * with the License.  You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 *
 * This file was changed by the Statehouse project.
 */
package org.apache.ratis.server.raftlog.segmented;

import io.statehouse.raft.disk.ReplacesRatis;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.function.CheckedBiFunction;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * Takes the place of Ratis's class of this name, the buffer in front of the open log segment, and writes the same bytes.
 *
 * <p>Ratis calls {@code lseek} and {@code fstat} before each entry, to see whether it fits. This class is the only writer, and counts
 * the room itself. After an {@code fstat}, Linux with multigrain timestamps gives the next write a new modification time, which
 * the file system has to record. Not thread-safe.
 */
final class BufferedWriteChannel implements Closeable, ReplacesRatis {
    private final String name;
    private final FileChannel file;
    private final ByteBuffer buffer;

    /** Preallocated bytes after the position of the file. */
    private long room;

    private boolean isForced = true;

    private BufferedWriteChannel(String name, FileChannel file, ByteBuffer buffer) {
        this.name = name;
        this.file = file;
        this.buffer = buffer;
    }

    /** Opens a segment at its end, or empties it. Ratis has cut the zeros off a segment that it appends to. */
    static BufferedWriteChannel open(File segment, boolean append, ByteBuffer buffer) throws IOException {
        FileChannel file = FileUtils.newFileChannel(
                segment, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (append) {
            file.position(file.size());
        } else {
            file.truncate(0);
        }
        return new BufferedWriteChannel(segment.getName(), file, buffer);
    }

    /** Preallocates unless the buffered bytes and {@code bytes} more fit. */
    void preallocateIfNecessary(long bytes, CheckedBiFunction<FileChannel, Long, Long, IOException> preallocate)
            throws IOException {
        long needed = buffer.position() + bytes;
        if (needed > room) {
            preallocate.apply(file, needed);
            room = file.size() - file.position();
        }
    }

    /** The writer must put exactly {@code bytes} bytes. */
    void writeToBuffer(int bytes, CheckedConsumer<ByteBuffer, IOException> writer) throws IOException {
        if (bytes > buffer.capacity()) {
            throw new IOException("an entry has " + bytes + " bytes; the write buffer holds " + buffer.capacity());
        }
        if (bytes > buffer.remaining()) {
            writeBuffered();
        }
        int start = buffer.position();
        int limit = buffer.limit();
        writer.accept(buffer);
        Preconditions.assertSame(bytes, buffer.position() - start, "written");
        Preconditions.assertSame(limit, buffer.limit(), "buffer.limit()");
    }

    /** Writes past the buffer, which must be empty. */
    void writeToChannel(ByteBuffer bytes) throws IOException {
        Preconditions.assertSame(0, buffer.position(), "buffer.position()");
        write(bytes);
    }

    /** Writes what is buffered, and forces all that was written to the disk. */
    void flush() throws IOException {
        writeBuffered();
        if (!isForced) {
            file.force(false);
            isForced = true;
        }
    }

    /**
     * Only for settings that {@code SettingsCheck} refuses. Forces in this thread. As in Ratis's class, a failed write is thrown
     * and a failed force fails the future, which Ratis ignores.
     */
    CompletableFuture<Void> asyncFlush(ExecutorService unused) throws IOException {
        writeBuffered();
        try {
            flush();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void writeBuffered() throws IOException {
        if (buffer.position() > 0) {
            write(buffer.flip());
            buffer.clear();
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        isForced = false;
        while (bytes.hasRemaining()) {
            room -= file.write(bytes);
        }
    }

    /** Cuts the zeros off. */
    @Override
    public void close() throws IOException {
        if (file.isOpen()) {
            try (file) {
                file.truncate(file.position());
            }
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
