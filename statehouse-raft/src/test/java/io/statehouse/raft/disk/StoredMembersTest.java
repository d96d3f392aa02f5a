package io.statehouse.raft.disk;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.server.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class StoredMembersTest {
    @TempDir
    private Path directory;

    @Test
    void newAndSingleDirectoriesAreAccepted() {
        assertThatCode(() -> StoredMembers.requireSingle(directory.resolve("new")))
                .doesNotThrowAnyException();
        Path data = member(1);
        assertThatCode(() -> StoredMembers.requireSingle(data)).doesNotThrowAnyException();
    }

    @Test
    void memberOfAClusterIsRefusedWithAndWithoutAStoredMembership() throws IOException {
        Path data = member(2);
        requireRefused(data);

        try (Stream<Path> files = Files.walk(data)) {
            Files.delete(files.filter(file -> file.endsWith(MetadataWitness.CONF))
                    .findAny()
                    .orElseThrow());
        }
        requireRefused(data);
    }

    private Path member(int size) {
        try (var cluster = LocalCluster.start(directory, size)) {
            cluster.commit(LogCommands.put("t1", "k", "1"));
            cluster.awaitEqual();
        }
        return directory.resolve("n1");
    }

    private static void requireRefused(Path data) {
        assertThatThrownBy(() -> StoredMembers.requireSingle(data))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("belongs to a cluster of 2 members");
    }
}
