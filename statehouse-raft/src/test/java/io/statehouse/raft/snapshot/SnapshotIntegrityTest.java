package io.statehouse.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.StateCopy;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the disk changed behind RocksDB's back is neither sent nor installed. */
public class SnapshotIntegrityTest {
    private static final int PUT_COUNT = 200;
    private static final int PIECE_BYTES = 1 << 20;

    @TempDir
    Path root;

    private final List<ExitCode> halts = new ArrayList<>();
    private final Replica replica = new Replica((code, reason, cause) -> halts.add(code), Runnable::run);
    private SnapshotDirectory directory;

    @BeforeEach
    void open() {
        directory = new SnapshotDirectory(root, Limits.DEFAULT, (code, reason, cause) -> halts.add(code));
        directory.prepare();
        replica.open(directory);
        fill(replica);
    }

    public static void fill(Replica replica) {
        for (int i = 0; i < PUT_COUNT; i++) {
            var commands = List.of(LogCommands.put("t" + i, "key" + i, "" + i));
            var batch = new LoggedBatch(new Stamp(1_000 + i, new byte[16]), 1, i, List.copyOf(commands));
            replica.apply(new LogPosition(1, i), ByteBuffer.wrap(LogCodec.encode(batch)));
        }
    }

    @Test
    void aSoundCopyIsProvenAndHoldsNoFileMore() throws IOException {
        Path copy = root.resolve("staging-9");
        replica.checkpoint(copy);
        var sent = names(copy);

        assertThat(SnapshotFetch.verify(directory, copy)).isEqualTo(new LogPosition(1, PUT_COUNT - 1));
        assertThat(sent).noneMatch(name -> name.startsWith("LOG"));
        assertThat(halts).isEmpty();
    }

    @Test
    void aCopyWithOneChangedByteIsNotInstalled() throws IOException {
        Path copy = root.resolve("staging-9");
        replica.checkpoint(copy);
        changeOneByte(detached(copy));

        assertThatThrownBy(() -> SnapshotFetch.verify(directory, copy)).isInstanceOf(StoreFailedException.class);
    }

    @Test
    void aMemberWithOneChangedByteOnItsDiskSendsNothingAndStops() throws IOException {
        replica.checkpoint(root.resolve("checkpoint-8"));
        changeOneByte(directory.requireCurrent());

        assertThatThrownBy(() -> replica.checkpoint(root.resolve("checkpoint-9")))
                .isInstanceOf(StoreFailedException.class);
        assertThat(halts).contains(ExitCode.STORAGE_FAILED);
    }

    /** Proving all files before the first one is sent takes longer than a follower waits. */
    @Test
    void eachFileOnItsWayToAFollowerIsProvenWhenItsTurnComes() throws IOException {
        Path files = Files.createDirectory(root.resolve("checkpoint-7"));
        Files.writeString(files.resolve("a"), "first");
        Files.writeString(files.resolve("b"), "second");
        var proven = new ArrayList<Path>();

        try (var copy = StateCopy.of(files, Applied.NOTHING, proven::add)) {
            assertThat(copy.next(PIECE_BYTES)).extracting(StateCopy.Piece::file).isEqualTo("a");
            assertThat(proven).containsExactly(files.resolve("a"));
            assertThat(copy.next(PIECE_BYTES)).extracting(StateCopy.Piece::file).isEqualTo("b");
            assertThat(proven).containsExactly(files.resolve("a"), files.resolve("b"));
        }
    }

    @Test
    void aFollowerIsSentNoDamagedFileAndTheMemberStops() throws IOException {
        replica.checkpoint(root.resolve("checkpoint-8"));
        changeOneByte(directory.requireCurrent());
        var sent = new ArrayList<String>();

        assertThatThrownBy(() -> send(sent)).isInstanceOf(StoreFailedException.class);
        assertThat(sent).doesNotContain(firstWithRows(directory.requireCurrent()));
        assertThat(halts).contains(ExitCode.STORAGE_FAILED);
    }

    private void send(List<String> names) throws IOException {
        try (var copy = replica.copyFileByFile(directory)) {
            for (var piece = copy.next(PIECE_BYTES); piece != null; piece = copy.next(PIECE_BYTES)) {
                names.add(piece.file());
            }
        }
    }

    /** Its files are links to those of the live database; a change must not reach that one. */
    private static Path detached(Path copy) throws IOException {
        for (String name : names(copy)) {
            byte[] bytes = Files.readAllBytes(copy.resolve(name));
            Files.delete(copy.resolve(name));
            Files.write(copy.resolve(name), bytes);
        }
        return copy;
    }

    private static void changeOneByte(Path database) throws IOException {
        Path file = database.resolve(firstWithRows(database));
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 8] ^= 1;
        Files.write(file, bytes);
    }

    private static String firstWithRows(Path database) throws IOException {
        return names(database).stream()
                .filter(file -> file.endsWith(".sst"))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> names(Path path) throws IOException {
        try (var files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
