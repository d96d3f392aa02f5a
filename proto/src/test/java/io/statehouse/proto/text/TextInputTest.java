package io.statehouse.proto.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TextInputTest {
    private static final int MAX = 1 << 16;
    private static final String TEXT = "{\"name\":\"Zürich 👍\"}\n{\"n\":2}\n";

    /** The same two lines as editors, Windows and other programs save them. */
    static Stream<Map.Entry<String, byte[]>> savedForms() {
        return Stream.of(
                Map.entry("as it is", TEXT.getBytes(UTF_8)),
                Map.entry("byte-order mark", ("\uFEFF" + TEXT).getBytes(UTF_8)),
                Map.entry("UTF-16LE with mark", ("\uFEFF" + TEXT).getBytes(UTF_16LE)),
                Map.entry("UTF-16BE with mark", ("\uFEFF" + TEXT).getBytes(UTF_16BE)),
                Map.entry("UTF-16LE without mark", TEXT.getBytes(UTF_16LE)),
                Map.entry("UTF-16BE without mark", TEXT.getBytes(UTF_16BE)),
                Map.entry("UTF-32LE with mark", ("\uFEFF" + TEXT).getBytes(Charset.forName("UTF-32LE"))),
                Map.entry("UTF-32BE with mark", ("\uFEFF" + TEXT).getBytes(Charset.forName("UTF-32BE"))),
                Map.entry("Windows line ends", TEXT.replace("\n", "\r\n").getBytes(UTF_8)),
                Map.entry("Windows line ends in UTF-16", ("\uFEFF" + TEXT.replace("\n", "\r\n")).getBytes(UTF_16LE)),
                Map.entry("old Mac line ends", TEXT.replace("\n", "\r").getBytes(UTF_8)),
                Map.entry("no last line end", TEXT.stripTrailing().getBytes(UTF_8)),
                Map.entry("blank last lines", (TEXT + "\r\n \t\n\n").getBytes(UTF_8)),
                Map.entry("blanks at line ends", TEXT.replace("\n", "  \t\n").getBytes(UTF_8)),
                Map.entry("padded with NUL", (TEXT + "\0".repeat(100)).getBytes(UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("savedForms")
    void everyFormOfATextReadsAlike(Map.Entry<String, byte[]> form) throws IOException {
        String whole = TextInput.read(new ByteArrayInputStream(form.getValue()), "f", MAX);

        assertThat(whole).isEqualTo(TEXT.stripTrailing());
        assertThat(new String(TextInput.utf8(form.getValue()), UTF_8)).startsWith("{\"name\":\"Zürich 👍\"}");
        assertThat(lines(form.getValue())).containsExactly("{\"name\":\"Zürich 👍\"}", "{\"n\":2}");
    }

    @Test
    void linesAreNumberedAsInTheFileThoughBlankOnesAreLeftOut() throws IOException {
        var input = TextInput.of(new ByteArrayInputStream("a\r\n\r\nb".getBytes(UTF_8)), "f");

        input.nextLine(MAX);
        assertThat(input.nextLine(MAX)).isEqualTo("b");
        assertThat(input.lineNumber()).isEqualTo(3);
    }

    @Test
    void textInACodePageIsRefusedWithTheFileTheLineAndTheFix() {
        byte[] bytes = "first\n\"Zürich\"\n".getBytes(ISO_8859_1);

        assertThatExceptionOfType(UnreadableTextException.class)
                .isThrownBy(() -> TextInput.read(new ByteArrayInputStream(bytes), "plan.json", MAX))
                .withMessageStartingWith("plan.json line 2 is not UTF-8 text: byte 3 is 0xFC")
                .withMessageContaining("iconv");
    }

    @Test
    void aCompressedFileIsNamedSo() throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(TEXT.getBytes(UTF_8));
        }

        assertThatExceptionOfType(UnreadableTextException.class)
                .isThrownBy(() -> lines(compressed.toByteArray()))
                .withMessageContaining("gunzip");
    }

    @Test
    void whatIsTooLongIsRefusedWithItsBound() {
        assertThatExceptionOfType(UnreadableTextException.class)
                .isThrownBy(() -> TextInput.read(new ByteArrayInputStream(new byte[11]), "f", 10))
                .withMessage("f exceeds the limit of 10 bytes");
        assertThatExceptionOfType(UnreadableTextException.class)
                .isThrownBy(() -> TextInput.of(new ByteArrayInputStream("a\nbcdef".getBytes(UTF_8)), "f")
                        .nextLine(0))
                .withMessageStartingWith("f line 1 exceeds the limit of 0 bytes");
    }

    private static List<String> lines(byte[] bytes) throws IOException {
        var input = TextInput.of(new ByteArrayInputStream(bytes), "f");
        List<String> lines = new ArrayList<>();
        for (String line = input.nextLine(MAX); line != null; line = input.nextLine(MAX)) {
            lines.add(line);
        }
        return lines;
    }
}
