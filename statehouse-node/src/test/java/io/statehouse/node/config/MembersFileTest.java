package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The setting {@code members.file}, and the flags of {@code statehoused bootstrap}. */
class MembersFileTest {
    private static final String N1 = "n1=127.0.0.1:1/127.0.0.1:2";
    private static final String N2 = "n2=127.0.0.1:3/127.0.0.1:4";

    private Path file;

    @BeforeEach
    void writeFile(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("members"), N1);
    }

    @Test
    void changesApplyAndAnInvalidFileKeepsTheLastList() throws IOException {
        DesiredMembers desired = Objects.requireNonNull(config(Map.of()).desiredMembers());
        Files.writeString(file, "# voters\r\n" + N1 + ",\r\n\r\n" + N2 + "\n");
        assertThat(desired.read()).hasSize(2);

        for (String invalid : List.of("", N1 + "\nn2=127.0", N1 + "\n" + N1)) {
            Files.writeString(file, invalid);
            assertThat(desired.read()).hasSize(2);
            assertThatThrownBy(() -> config(Map.of())).hasMessageContaining("members.file");
        }
        Files.delete(file);
        assertThat(desired.read()).hasSize(2);
    }

    @Test
    void otherStartModesAreRejected() {
        Map.of(Setting.INIT, "1", Setting.JOIN, "1", Setting.USE_MEMORY, "1", Setting.MEMBERS, N1)
                .forEach((setting, value) -> assertThatThrownBy(() -> config(Map.of(setting, value)))
                        .hasMessageContaining("cannot be combined with " + setting.key()));
    }

    @Test
    void unlistedNodeNeedsItsOwnAddresses() {
        assertThatThrownBy(() -> config(Map.of(Setting.NODE_ID, "n2"))).hasMessageContaining("set raft.addr and addr");

        NodeConfig config =
                config(Map.of(Setting.NODE_ID, "n2", Setting.RAFT_ADDR, "127.0.0.1:3", Setting.ADDR, "127.0.0.1:4"));
        assertThat(config.self()).isEqualTo(new Member("n2", "127.0.0.1:3", "127.0.0.1:4"));
        assertThat(Objects.requireNonNull(config.desiredMembers()).read()).hasSize(1);
    }

    @Test
    void bootstrapRejectsADeadlineThatWouldNeverPass() {
        for (String until : List.of("", "1h", "2026-11-21")) {
            String[] arguments = {"bootstrap", "--members-file", file.toString(), "--until", until};
            assertThatThrownBy(() -> new Flags("test").parse(arguments, Map.of()))
                    .hasMessageContaining("is not a time");
        }
    }

    private NodeConfig config(Map<Setting, String> flags) {
        return NodeConfig.from(Settings.resolve(flags, Map.of("STATEHOUSE_MEMBERS_FILE", file.toString()), null));
    }
}
