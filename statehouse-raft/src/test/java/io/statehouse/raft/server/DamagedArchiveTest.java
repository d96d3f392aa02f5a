package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.archive.BaseName;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.LogName;
import io.statehouse.raft.archive.LogObject;
import io.statehouse.raft.archive.LogObjects;
import io.statehouse.raft.archive.Manifest;
import io.statehouse.raft.backup.Drill;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restore names the object that it cannot use, and writes nothing. */
@Tag("cluster")
class DamagedArchiveTest {
    @TempDir
    Path directory;

    private enum Damage {
        MISSING,
        TRUNCATED,
        EMPTIED,
        ALTERED;

        void apply(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            bytes[bytes.length / 2] ^= (byte) (this == ALTERED ? 1 : 0);
            if (this != MISSING) {
                Files.write(
                        file, Arrays.copyOf(bytes, this == EMPTIED ? 0 : bytes.length - (this == TRUNCATED ? 1 : 0)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(ReleasedArchive.class)
    void eachKindOfObjectIsRefusedByName(ReleasedArchive released) throws IOException {
        ArchiveRig rig = released.unpack(directory);
        BaseName newest = rig.archive().bases().getLast();
        rig.files.delete(rig.names("/bases/").getFirst());
        // After the newest base and before the erasure, so it needs every kind of object.
        var point = new RestorePoint.AtCommit(newest.mark().commit().next());
        String piece = rig.archive().manifest(newest).pieces().getFirst().id();
        List<String> objects = List.of(
                rig.names(piece).getFirst(),
                rig.names("/bases/").getFirst(),
                logAfter(rig, newest).getFirst(),
                rig.names("/erasures/").getFirst());

        for (String object : objects) {
            byte[] intact = Files.readAllBytes(rig.directory.resolve(object));
            for (Damage damage : Damage.values()) {
                damage.apply(rig.directory.resolve(object));
                assertThat(rig.refusal(point, ExitCode.BACKUP_REFUSED))
                        .as(damage + " " + object)
                        .contains(damage == Damage.MISSING ? knownPartOf(object) : object);
                rig.files.put(object, intact);
            }
        }
        assertThat(rig.restore("intact", "n1", point).point().at()).isEqualTo(point.at());
    }

    /** Returns what the other objects tell about the name of a missing one. */
    private static String knownPartOf(String object) {
        return object.replaceFirst("(/log/.*/[0-9]+-[0-9]+)-.*", "$1")
                .replaceFirst("(/bases/).*", "$1")
                .replaceFirst("(/erasures/).*(/[0-9]+/[0-9]+)-.*", "$1*$2");
    }

    @Test
    void noLogObjectCanGoMissingUnnoticedExceptTheLast() throws IOException {
        ArchiveRig rig = ReleasedArchive.PLAIN.unpack(directory);
        List<String> log = logAfter(rig, rig.archive().bases().getLast());
        CommitTs last = rig.source().list().getFirst().windows().getLast().last();
        assertThat(log).hasSizeGreaterThan(4);

        for (String object : log.subList(0, log.size() - 1)) {
            byte[] intact = Files.readAllBytes(rig.directory.resolve(object));
            rig.files.delete(object);
            for (RestorePoint point : List.of(END, new RestorePoint.AtCommit(last))) {
                assertThat(rig.refusal(point, ExitCode.BACKUP_REFUSED)).contains(knownPartOf(object), "it can restore");
            }
            assertThatThrownBy(() -> drill(rig)).hasMessageContaining(knownPartOf(object));
            rig.files.put(object, intact);
        }

        rig.files.delete(log.getLast());
        assertThat(rig.restore("shorter", "n1", END).holds().commitTs()).isLessThan(last);
        assertThat(rig.refusal(new RestorePoint.AtCommit(last), ExitCode.BAD_CONFIGURATION))
                .contains("it can restore commit_ts 0 to " + (last.value() - 1));
    }

    @Test
    void overlapsMustAgreeAndEntriesMustGiveTheLeadersHashes() throws IOException {
        ArchiveRig rig = ReleasedArchive.PLAIN.unpack(directory);
        ClusterArchive archive = rig.archive();
        List<LogName> log = new ArrayList<>();
        archive.listLog(archive.bases().getLast().index(), object -> log.add(object.name()));
        List<LogObject.Entry> entries = new ArrayList<>();
        for (LogName name : log.subList(0, log.size() - 1)) {
            entries.addAll(archive.decode(name, archive.download(name)).entries());
        }
        var overlap = new LogName(log.getFirst().first(), log.getLast().first() - 1, null);
        LogObjects.write(archive, overlap, entries, null);
        assertThat(rig.restored(END, LocalCluster::fingerprint)).isEqualTo(ReleasedArchive.expected(rig));

        LogObjects.write(archive, overlap, withoutCommands(entries), null);
        assertThat(rig.refusal(END, ExitCode.BACKUP_REFUSED)).contains("differ in log entry");

        rig.files.delete(archive.fullName(overlap));
        LogObject last = archive.decode(log.getLast(), archive.download(log.getLast()));
        LogObjects.write(archive, log.getLast(), withoutCommands(last.entries()), last.hashes());
        assertThat(rig.refusal(END, ExitCode.BACKUP_REFUSED)).contains(log.getLast() + " ends with chain");
    }

    private static List<LogObject.Entry> withoutCommands(List<LogObject.Entry> entries) {
        return entries.stream()
                .map(entry -> new LogObject.Entry(entry.position(), ByteBuffer.allocate(0)))
                .toList();
    }

    @Test
    void objectUnderAnotherNameIsRefused() throws IOException {
        ArchiveRig rig = ReleasedArchive.ENCRYPTED.unpack(directory);
        List<String> log = logAfter(rig, rig.archive().bases().getLast());
        rig.files.put(log.get(1), Files.readAllBytes(rig.directory.resolve(log.get(0))));

        assertThat(rig.refusal(END, ExitCode.BACKUP_REFUSED)).contains(log.get(1), "renamed");
    }

    @Test
    void wrongOrMissingKeyIsRefused() throws IOException {
        ArchiveRig encrypted = ReleasedArchive.ENCRYPTED.unpack(directory.resolve("encrypted"));
        ArchiveKeys right = encrypted.keys;
        String keyId = encrypted.source().list().getFirst().keyIds().getFirst();
        for (ArchiveKeys keys : List.of(ArchiveKeys.NONE, ArchiveRig.keys(directory, "33".repeat(32)))) {
            encrypted.keys = keys;
            assertThat(encrypted.refusal(END, ExitCode.BACKUP_REFUSED))
                    .contains(encrypted.names("/bases/").getLast(), "encrypted with key " + keyId);
        }

        ArchiveRig plain = ReleasedArchive.PLAIN.unpack(directory.resolve("plain"));
        plain.keys = right;
        assertThat(plain.refusal(END, ExitCode.BACKUP_REFUSED)).contains("is not encrypted");
    }

    @Test
    void restoreFallsBackToAnOlderBaseButADrillFails() throws IOException {
        ArchiveRig rig = ReleasedArchive.PLAIN.unpack(directory);
        List<BaseName> bases = rig.archive().bases();
        List<Manifest.Piece> pieces =
                new ArrayList<>(rig.archive().manifest(bases.getLast()).pieces());
        pieces.removeAll(rig.archive().manifest(bases.getFirst()).pieces());
        String piece = rig.names(pieces.getFirst().id()).getFirst();
        rig.files.delete(piece);

        assertThat(rig.restored(END, LocalCluster::fingerprint)).isEqualTo(ReleasedArchive.expected(rig));
        assertThat(rig.lines).anyMatch(line -> line.startsWith("Skipping") && line.contains(piece));
        assertThatThrownBy(() -> drill(rig)).hasMessageContaining(piece + " is missing");
        assertThat(rig.names("/drills/")).isEmpty();
    }

    private void drill(ArchiveRig rig) {
        Drill.run(rig.source(), directory, InstantSource.system(), line -> {});
    }

    private static List<String> logAfter(ArchiveRig rig, BaseName base) throws IOException {
        ClusterArchive archive = rig.archive();
        List<String> names = new ArrayList<>();
        archive.listLog(base.index(), object -> names.add(archive.fullName(object.name())));
        return names;
    }
}
