package org.apache.ratis.server.raftlog.segmented;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BufferedWriteChannelTest {
    private static final int BUFFER_BYTES = 8;
    private static final int ZEROS = 10;

    @TempDir
    private Path directory;

    /** For how many bytes room was asked, each time. */
    private final List<Long> asked = new ArrayList<>();

    @Test
    void theFileGrowsOnlyWhenWhatIsWrittenAndBufferedDoesNotFit() throws IOException {
        try (var channel = open(false)) {
            write(channel, "aaaa");
            channel.flush();
            write(channel, "bbbb");
            write(channel, "cc");
            assertThat(asked).containsExactly(4L);

            write(channel, "d");
            channel.flush();
            assertThat(asked).containsExactly(4L, 7L);
            assertThat(segment()).hasContent("aaaabbbbccd" + "\0".repeat(9));
        }
        assertThat(segment()).hasContent("aaaabbbbccd");
    }

    @Test
    void noEntryIsWrittenBeyondTheZeros() throws IOException {
        try (var channel = open(false)) {
            channel.preallocateIfNecessary(3, this::addZeros);
            channel.writeToChannel(ByteBuffer.wrap("top".getBytes(US_ASCII)));

            for (int written = 4; written <= 4 * ZEROS; written++) {
                write(channel, "a");
                channel.flush();
                assertThat(segment()).hasSize((long) Math.ceilDiv(written, ZEROS) * ZEROS);
            }
        }
    }

    @Test
    void aFullBufferIsWrittenBeforeTheNextEntry() throws IOException {
        try (var channel = open(false)) {
            write(channel, "aaaaaa");
            write(channel, "bbb");
            assertThat(segment()).hasContent("aaaaaa\0\0\0\0");

            write(channel, "cc");
            assertThat(asked).containsExactly(6L, 5L);
            assertThatThrownBy(() -> write(channel, "d".repeat(BUFFER_BYTES + 1)))
                    .hasMessage("writeSize = 9 > writeBuffer.capacity() = 8");
            channel.flush();
        }
        assertThat(segment()).hasContent("aaaaaabbbcc");
    }

    @Test
    void aSegmentIsContinuedAtItsEndOrBegunAnew() throws IOException {
        Files.writeString(segment(), "old");

        try (var channel = open(true)) {
            write(channel, "er");
            channel.flush();
            assertThat(segment()).hasSize(3 + ZEROS);
        }
        assertThat(segment()).hasContent("older");

        try (var channel = open(false)) {
            write(channel, "new");
            channel.flush();
            assertThat(segment()).hasContent("new" + "\0".repeat(ZEROS - 3));
        }
    }

    /** A closed file cannot be forced, which shows whether a flush tries to. */
    @Test
    void aFlushForcesWhatWasWrittenSinceTheLastOne() throws IOException {
        var channel = open(false);
        write(channel, "a");
        channel.flush();
        channel.writeToChannel(ByteBuffer.allocate(1));
        channel.close();

        assertThatThrownBy(channel::flush).isInstanceOf(ClosedChannelException.class);
    }

    /** Every system call on a closed file fails. */
    @Test
    void anEntryThatFitsAsksTheSystemNothingBeforeItIsFlushed() throws IOException {
        var channel = open(false);
        channel.preallocateIfNecessary(1, this::addZeros);
        channel.close();

        write(channel, "a");

        assertThatThrownBy(channel::flush).isInstanceOf(IOException.class);
    }

    private BufferedWriteChannel open(boolean append) throws IOException {
        return BufferedWriteChannel.open(segment().toFile(), append, ByteBuffer.allocate(BUFFER_BYTES));
    }

    private Path segment() {
        return directory.resolve("segment");
    }

    /** As Ratis writes an entry. */
    private void write(BufferedWriteChannel channel, String text) throws IOException {
        channel.preallocateIfNecessary(text.length(), this::addZeros);
        channel.writeToBuffer(text.length(), buffer -> buffer.put(text.getBytes(US_ASCII)));
    }

    private Long addZeros(FileChannel file, Long needed) throws IOException {
        asked.add(needed);
        return (long) file.write(ByteBuffer.allocate(ZEROS), file.size());
    }
}
