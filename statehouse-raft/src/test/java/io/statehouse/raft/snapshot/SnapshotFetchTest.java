package io.statehouse.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.proto.file.Checksums;
import io.statehouse.raft.StateCopy;
import io.statehouse.raft.StateCopy.FileSum;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFetchTest {
    private static final byte[] FIRST = "first".getBytes(StandardCharsets.UTF_8);
    private static final byte[] SECOND = "second".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path staging;

    @Test
    void whatTheManifestNamesIsWrittenAsItCame() throws IOException {
        receive(List.of(piece("a", FIRST), piece("a", SECOND), piece("empty", new byte[0])), manifest());

        assertThat(staging.resolve("a")).hasContent("firstsecond");
        assertThat(staging.resolve("empty")).isEmptyFile();
    }

    @Test
    void oneChangedByteIsNoticed() {
        byte[] changed = SECOND.clone();
        changed[3] ^= 1;

        assertThatThrownBy(() -> receive(
                        List.of(piece("a", FIRST), piece("a", changed), piece("empty", new byte[0])), manifest()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("manifest");
    }

    @Test
    void aMissingFileIsNoticed() {
        assertThatThrownBy(() -> receive(List.of(piece("a", FIRST), piece("a", SECOND)), manifest()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("manifest");
    }

    @Test
    void aFileThatTheManifestDoesNotNameIsNoticed() {
        assertThatThrownBy(() -> receive(
                        List.of(
                                piece("a", FIRST),
                                piece("a", SECOND),
                                piece("empty", new byte[0]),
                                piece("more", FIRST)),
                        manifest()))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aSnapshotThatTheDiskHasNoRoomForIsGivenUpBeforeItIsFull() {
        assertThatThrownBy(() -> new SnapshotFetch(staging, () -> SnapshotFetch.FREE_BYTES_MIN - 1)
                        .receive(List.of(piece("a", FIRST)).iterator()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not enough disk space for the snapshot");
        assertThat(staging.resolve("a")).doesNotExist();
    }

    @Test
    void aStreamWithoutAManifestIsNoSnapshot() {
        assertThatThrownBy(() -> new SnapshotFetch(staging)
                        .receive(List.of(piece("a", FIRST)).iterator()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("without its manifest");
    }

    @Test
    void aFileNameThatLeadsElsewhereIsRefused() {
        for (String name : List.of("../a", "/etc/passwd", "", "..", ".hidden", "a\\b")) {
            assertThatThrownBy(() -> new SnapshotFrame.Piece(name, ByteBuffer.wrap(FIRST)))
                    .as(name)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void twoFilesOfOneNameAreRefused() {
        assertThatThrownBy(() -> receive(List.of(piece("a", FIRST), piece("b", FIRST), piece("a", SECOND)), manifest()))
                .isInstanceOf(IOException.class);
        assertThat(Files.exists(staging.resolve("b"))).isTrue();
    }

    @Test
    void anInterruptedCopyIsContinuedAndStaleFilesAreReplacedOrRemoved(@TempDir Path source) throws IOException {
        for (String name : List.of("complete", "partial", "different", "longer", "missing")) {
            Files.writeString(source.resolve(name), "firstsecond");
        }
        Files.writeString(staging.resolve("complete"), "firstsecond");
        Files.writeString(staging.resolve("partial"), "first");
        Files.writeString(staging.resolve("different"), "FIRSTsecond");
        Files.writeString(staging.resolve("longer"), "firstsecondthird");
        Files.writeString(staging.resolve("obsolete"), "first");
        var fetch = new SnapshotFetch(staging);
        var frames = new ArrayList<byte[]>();
        var sentBytes = new HashMap<String, Integer>();

        try (var copy = StateCopy.of(source, Applied.NOTHING, file -> {})) {
            copy.skip(SnapshotManifest.decode(fetch.offer()).files());
            for (var piece = copy.next(4); piece != null; piece = copy.next(4)) {
                sentBytes.merge(piece.file(), piece.bytes().remaining(), Integer::sum);
                frames.add(SnapshotFrame.of(piece).encode());
            }
            frames.add(new SnapshotFrame.End(new SnapshotManifest(copy.files())).encode());
        }
        fetch.receive(frames.iterator());

        assertThat(sentBytes)
                .isEqualTo(Map.of("complete", 0, "partial", 6, "different", 11, "longer", 11, "missing", 11));
        assertThat(staging.toFile().list()).containsExactlyInAnyOrderElementsOf(sentBytes.keySet());
        sentBytes.keySet().forEach(name -> assertThat(staging.resolve(name)).hasContent("firstsecond"));
    }

    /** A sender of an earlier release ignores the offer. The leftover may be a hard link to a file of the live database. */
    @Test
    void aFileThatIsSentAgainDoesNotChangeItsOtherLinks(@TempDir Path live) throws IOException {
        Files.createLink(staging.resolve("a"), Files.writeString(live.resolve("a"), "live"));

        receive(List.of(piece("a", FIRST), piece("a", SECOND), piece("empty", new byte[0])), manifest());

        assertThat(staging.resolve("a")).hasContent("firstsecond");
        assertThat(live.resolve("a")).hasContent("live");
    }

    @Test
    void skippingAFileThatWasNotOfferedIsRefused() {
        assertThatThrownBy(() -> receive(List.of(new SnapshotFrame.Keep("a").encode()), manifest()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not offered");
    }

    private void receive(List<byte[]> pieces, SnapshotManifest manifest) throws IOException {
        var frames = new ArrayList<>(pieces);
        frames.add(new SnapshotFrame.End(manifest).encode());
        new SnapshotFetch(staging).receive(frames.iterator());
    }

    private static SnapshotManifest manifest() {
        var sha256 = Checksums.sha256();
        sha256.update(FIRST);
        sha256.update(SECOND);
        return new SnapshotManifest(List.of(
                new FileSum("a", FIRST.length + SECOND.length, HexFormat.of().formatHex(sha256.digest())),
                new FileSum(
                        "empty", 0, HexFormat.of().formatHex(Checksums.sha256().digest()))));
    }

    private static byte[] piece(String name, byte[] bytes) {
        try {
            return new SnapshotFrame.Piece(name, ByteBuffer.wrap(bytes)).encode();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
