package io.statehouse.statemachine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Collects bytes in a reusable thread-local buffer, so that only the result is allocated.
 *
 * <p>{@link #toBytes}, {@link #toText} and {@link #toSha256} release the writer, which must not be used afterwards.
 */
public final class ByteWriter {
    private static final int FIRST_BYTES = 256;

    /** The largest buffer that is kept for reuse. */
    private static final int KEPT_BYTES_MAX = 16 << 10;

    private static final int ARRAY_BYTES_MAX = Integer.MAX_VALUE - Long.BYTES;
    private static final int ASCII_MAX = 0x7F;

    private static final ThreadLocal<ByteWriter> LAST = ThreadLocal.withInitial(ByteWriter::new);

    private byte[] bytes = new byte[FIRST_BYTES];
    private int length;
    private boolean isInUse;

    private ByteWriter() {}

    /** Returns an empty writer. Reuses this thread's last writer unless that is still in use. */
    public static ByteWriter begin() {
        ByteWriter writer = LAST.get();
        if (writer.isInUse) {
            writer = new ByteWriter();
            LAST.set(writer);
        }
        writer.isInUse = true;
        return writer;
    }

    /** Appends the lowest eight bits. */
    public ByteWriter put(int octet) {
        reserve(1);
        bytes[length++] = (byte) octet;
        return this;
    }

    public ByteWriter put(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
        return this;
    }

    /** Appends an int in big-endian order. */
    public ByteWriter putInt(int number) {
        reserve(Integer.BYTES);
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes[length++] = (byte) (number >>> shift);
        }
        return this;
    }

    /** Appends a long in big-endian order. */
    public ByteWriter putLong(long number) {
        return putInt((int) (number >>> Integer.SIZE)).putInt((int) number);
    }

    public ByteWriter putUtf8(String text) {
        return putUtf8(text, 0, text.length());
    }

    /** Appends a substring as UTF-8. A lone surrogate becomes a question mark, as in {@link String#getBytes}. */
    public ByteWriter putUtf8(String text, int from, int to) {
        int bits = 0;
        for (int index = from; index < to; index++) {
            bits |= text.charAt(index);
        }
        return bits <= ASCII_MAX
                ? putAscii(text, from, to)
                : put(text.substring(from, to).getBytes(StandardCharsets.UTF_8));
    }

    @SuppressWarnings("deprecation") // right for ASCII, and the only getBytes that needs no temporary array
    private ByteWriter putAscii(String text, int from, int to) {
        reserve(to - from);
        text.getBytes(from, to, bytes, length);
        length += to - from;
        return this;
    }

    public byte[] toBytes() {
        return end(Arrays.copyOf(bytes, length));
    }

    public String toText() {
        return end(new String(bytes, 0, length, StandardCharsets.UTF_8));
    }

    public byte[] toSha256() {
        return end(Sha256.ofFirst(length, bytes));
    }

    private <T> T end(T result) {
        length = 0;
        isInUse = false;
        if (bytes.length > KEPT_BYTES_MAX) {
            bytes = new byte[FIRST_BYTES];
        }
        return result;
    }

    private void reserve(int more) {
        if (more > bytes.length - length) {
            int needed = Math.addExact(length, more);
            bytes = Arrays.copyOf(bytes, Math.max(needed, (int) Math.min(ARRAY_BYTES_MAX, needed + needed / 2L)));
        }
    }
}
