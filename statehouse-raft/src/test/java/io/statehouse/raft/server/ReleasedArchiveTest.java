package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.backup.Drill;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReleasedArchiveTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(ReleasedArchive.class)
    void releasedArchiveIsRestored(ReleasedArchive released) throws IOException {
        ArchiveRig rig = released.unpack(directory);

        assertThat(rig.restored(END, LocalCluster::fingerprint)).isEqualTo(ReleasedArchive.expected(rig));
    }

    @Tag("cluster")
    @ParameterizedTest
    @EnumSource(ReleasedArchive.class)
    void releasedArchivePassesADrillAndAppliesItsErasure(ReleasedArchive released) throws IOException {
        ArchiveRig rig = released.unpack(directory);
        Path leftover = Files.createDirectories(directory.resolve("statehouse-drill/state/staging-1"));

        Drill.Passed passed =
                Drill.run(rig.source(), directory, InstantSource.fixed(Instant.ofEpochMilli(7)), rig.lines::add);

        assertThat(passed.unrecorded()).isNull();
        assertThat(rig.lines).anyMatch(line -> line.contains("give the state of the newest base"));
        assertThat(rig.source().list().getFirst().lastDrillMillis()).isEqualTo(7);
        assertThat(leftover.getParent()).doesNotExist();
        CommitTs third = rig.archive().bases().getLast().mark().commit();
        List<String> early = rig.restored(
                new RestorePoint.AtCommit(third),
                state -> List.of(
                        LocalCluster.valueOf(state, "first"),
                        LocalCluster.valueOf(state, "secret"),
                        state.tokens().getFirst().name()));
        assertThat(early).containsExactly("\"first\"", "", "reader");
    }
}
