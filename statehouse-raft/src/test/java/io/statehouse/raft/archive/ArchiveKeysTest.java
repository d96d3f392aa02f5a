package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveKeysTest {
    @TempDir
    Path directory;

    @Test
    void hexAndBase64GiveTheSameKey() throws IOException {
        ArchiveKeys hex = read("\uFEFF# rotated in May\r\n\r\n " + "AB".repeat(32) + "\r\nnone\r\n");
        ArchiveKeys base64 = read(
                "none\n" + Base64.getEncoder().encodeToString(HexFormat.of().parseHex("ab".repeat(32))));
        byte[] contents = "a secret in the log".getBytes(StandardCharsets.UTF_8);

        byte[] object = ObjectFormat.seal("name", contents, hex.writer(), new Random(1));

        assertThat(new String(object, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
        assertThat(ObjectFormat.open("name", object, base64)).isEqualTo(contents);
        assertThat(base64.isEncrypting()).isFalse();
    }

    @Test
    void invalidLineIsReportedWithoutItsText() {
        assertThatThrownBy(() -> read("# key\n" + "ab".repeat(31)))
                .hasMessageStartingWith("line 2 of")
                .hasMessageNotContaining("abab");
        assertThatThrownBy(() -> read("# key\n")).hasMessageContaining("contains no key");
    }

    @Test
    void everyAlteredByteAndEveryTruncationIsDetected() throws IOException {
        for (ArchiveKeys keys : List.of(ArchiveKeys.NONE, read("ab".repeat(32)))) {
            byte[] object = ObjectFormat.seal("name", new byte[5], keys.writer(), new Random(1));
            for (int at = 0; at < object.length; at++) {
                byte[] altered = object.clone();
                altered[at] ^= 1;
                for (byte[] bad : List.of(altered, Arrays.copyOf(object, at))) {
                    assertThatThrownBy(() -> ObjectFormat.open("name", bad, keys))
                            .isInstanceOf(BadObjectException.class);
                }
            }
        }
    }

    private ArchiveKeys read(String text) throws IOException {
        return ArchiveKeys.read(Files.writeString(directory.resolve("keys"), text));
    }
}
