package io.statehouse.proto.text;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads text in the forms that editors, Windows and other programs produce: UTF-8 or UTF-16 with or without a
 * byte-order mark, or UTF-32 with one, and with any line endings. Trailing blanks and NUL padding are removed from each
 * line.
 *
 * <p>Text in a legacy code page is rejected, because the code page cannot be determined.
 */
public final class TextInput {
    private static final int END = -1;
    private static final int GZIP_FIRST = 0x1F;
    private static final int GZIP_SECOND = 0x8B;

    private final InputStream in;
    private final String name;
    private final TextEncoding encoding;
    private final byte[] unit;
    private boolean isAfterCarriageReturn;
    private long number;

    private TextInput(InputStream in, String name, TextEncoding encoding) {
        this.in = in;
        this.name = name;
        this.encoding = encoding;
        this.unit = new byte[encoding.unitBytes()];
    }

    /**
     * Opens a stream and detects its encoding.
     *
     * @param name the name of the input in error messages, such as the file name
     */
    public static TextInput of(InputStream from, String name) throws IOException {
        var in = new BufferedInputStream(from);
        in.mark(TextEncoding.HEAD_BYTES);
        byte[] head = in.readNBytes(TextEncoding.HEAD_BYTES);
        in.reset();
        if (head.length > 1 && (head[0] & 0xFF) == GZIP_FIRST && (head[1] & 0xFF) == GZIP_SECOND) {
            throw new UnreadableTextException(name + " is compressed with gzip; unpack it first: gunzip -c FILE");
        }
        TextEncoding encoding = TextEncoding.of(head);
        in.skipNBytes(encoding.markBytes());
        return new TextInput(in, name, encoding);
    }

    /** Converts text to UTF-8 without a byte-order mark. Text in an unsupported encoding is returned unchanged. */
    public static byte[] utf8(byte[] text) {
        TextEncoding encoding = TextEncoding.of(text);
        if (encoding.charset().equals(StandardCharsets.UTF_8)) {
            return encoding.markBytes() == 0 ? text : Arrays.copyOfRange(text, encoding.markBytes(), text.length);
        }
        try {
            int length = text.length - encoding.markBytes();
            return encoding.charset()
                    .newDecoder()
                    .decode(ByteBuffer.wrap(text, encoding.markBytes(), length))
                    .toString()
                    .getBytes(StandardCharsets.UTF_8);
        } catch (CharacterCodingException e) {
            return text;
        }
    }

    /** Reads a whole file, with its lines separated by line feeds. */
    public static String read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString(), bytesMax);
        }
    }

    /** Reads a whole stream, with its lines separated by line feeds. */
    public static String read(InputStream in, String name, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax);
        if (bytes.length == bytesMax && in.read() != END) {
            throw new UnreadableTextException(name + " exceeds the limit of " + bytesMax + " bytes");
        }
        var input = of(new ByteArrayInputStream(bytes), name);
        var text = new StringBuilder(bytes.length);
        for (String line = input.anyLine(bytesMax); line != null; line = input.anyLine(bytesMax)) {
            text.append(line).append('\n');
        }
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == '\n') {
            end--;
        }
        text.setLength(end);
        return text.toString();
    }

    /** Returns the next non-blank line, or null at the end of the input. */
    public @Nullable String nextLine(int bytesMax) throws IOException {
        String line = anyLine(bytesMax);
        while (line != null && line.isBlank()) {
            line = anyLine(bytesMax);
        }
        return line;
    }

    /** Returns the 1-based number of the last line read. */
    public long lineNumber() {
        return number;
    }

    private @Nullable String anyLine(int bytesMax) throws IOException {
        int code = take();
        if (isAfterCarriageReturn && code == '\n') {
            code = take();
        }
        isAfterCarriageReturn = false;
        if (code == END) {
            return null;
        }
        number++;
        var line = new ByteArrayOutputStream();
        for (; code != END && code != '\n' && code != '\r'; code = take()) {
            if (line.size() >= bytesMax) {
                throw new UnreadableTextException(
                        name + " line " + number + " exceeds the limit of " + bytesMax + " bytes");
            }
            line.write(unit, 0, unit.length);
        }
        isAfterCarriageReturn = code == '\r';
        return withoutInvisibleEnd(decoded(line.toByteArray()));
    }

    /** Reads the next code unit and returns its value. Its bytes are left in {@code unit}. */
    private int take() throws IOException {
        if (unit.length == 1) {
            int octet = in.read();
            unit[0] = (byte) octet;
            return octet;
        }
        int length = in.readNBytes(unit, 0, unit.length);
        if (length == 0) {
            return END;
        }
        if (length < unit.length) {
            throw new UnreadableTextException(
                    name + " is truncated in the middle of a " + encoding.charset() + " character");
        }
        int code = 0;
        for (int i = 0; i < unit.length; i++) {
            int octet = unit[encoding.isBigEndian() ? i : unit.length - 1 - i] & 0xFF;
            code = code << Byte.SIZE | octet;
        }
        return code;
    }

    private String decoded(byte[] line) throws IOException {
        var bytes = ByteBuffer.wrap(line);
        var text = CharBuffer.allocate(line.length);
        CoderResult result = encoding.charset().newDecoder().decode(bytes, text, true);
        if (result.isError()) {
            throw new UnreadableTextException(
                    "%s line %d is not %s text: byte %d is 0x%02X, which suggests a legacy encoding; save it as"
                                    .formatted(name, number, encoding.charset(), bytes.position() + 1, bytes.get())
                            + " UTF-8, or convert it: iconv -f CODEPAGE -t UTF-8, with a CODEPAGE such as WINDOWS-1252");
        }
        return text.flip().toString();
    }

    private static String withoutInvisibleEnd(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) <= ' ') {
            end--;
        }
        return line.substring(0, end);
    }
}
