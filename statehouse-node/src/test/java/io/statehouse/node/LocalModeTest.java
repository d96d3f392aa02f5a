package io.statehouse.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.ExitCode;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.codec.AppliedCodec;
import io.statehouse.statemachine.storage.RocksStore;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Refusals of local mode. The clients' tests of {@code local()} cover the running node. */
class LocalModeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"dev --addr 0.0.0.0:1, reachable from other machines", "--auth=true dev, --auth cannot precede dev"})
    void devRefusesFlagsThatItWouldNotHonor(String words, String message) {
        var err = new ByteArrayOutputStream();
        var main = new NodeMain(System.out, new PrintStream(err, true, UTF_8));

        ExitCode code = main.run((words + " " + directory).split(" "), Map.of());

        assertThat(code).isEqualTo(ExitCode.BAD_CONFIGURATION);
        assertThat(err.toString(UTF_8)).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("cluster")
    void directoryOfNewerReleaseIsRefusedInOneLine() throws Exception {
        EmbeddedStatehouse.at(directory).close();
        try (var store = RocksStore.open(directory.resolve("state/db-1"));
                var unit = new WriteUnit(store)) {
            var applied = AppliedCodec.decode(Objects.requireNonNull(unit.get(Table.META, AppliedCodec.key())));
            unit.put(
                    Table.META,
                    AppliedCodec.key(),
                    AppliedCodec.encode(applied.withFeatureLevel(FeatureLevel.LATEST + 1)));
            store.write(unit);
            boolean _ = store.flush();
        }

        Process node = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NodeMain.class.getName(),
                        "local",
                        directory.toString())
                .start();
        String errors = new String(node.getErrorStream().readAllBytes(), UTF_8);

        assertThat(node.waitFor()).isEqualTo(ExitCode.STORAGE_FAILED.number());
        assertThat(errors.lines().filter(line -> line.startsWith("statehoused: ")))
                .singleElement()
                .asString()
                .contains(directory.toString(), "feature level " + (FeatureLevel.LATEST + 1), "newer release")
                .doesNotContain("Exception");
    }
}
