package io.statehouse.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisClassesTest {
    @ParameterizedTest
    @ValueSource(strings = {"en", "tr"})
    void theReleaseOnTheClassPathIsTheOneWhoseClassesAreReplaced(String language) {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.of(language));
            RatisClasses.require();
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void everyPatchedClassIsInTheNoticeAndCheckedAtStartup() throws IOException {
        List<String> patched = new ArrayList<>();
        try (Stream<Path> patches = Files.list(Path.of("src/main/patches"))) {
            for (Path patch : patches.toList()) {
                Files.readAllLines(patch).stream()
                        .filter(line -> line.startsWith("+++ b/"))
                        .map(line -> line.replaceAll("^\\S+ b/|\\.java$", "").replace('/', '.'))
                        .forEach(patched::add);
            }
        }

        assertThat(RatisClasses.PATCHED).containsExactlyInAnyOrderElementsOf(patched);
        assertThat(Files.readAllLines(Path.of("../NOTICE")).stream()
                        .filter(line -> line.startsWith("  org.apache.ratis."))
                        .map(String::strip))
                .containsExactlyInAnyOrderElementsOf(patched);
    }

    @Tag("cluster")
    @Test
    void aPatchThatDoesNotApplyFailsTheBuild(@TempDir Path work) throws Exception {
        Path patches = Files.createDirectory(work.resolve("patches"));
        Files.writeString(
                patches.resolve("FollowerState.patch"),
                Files.readString(Path.of("src/main/patches/FollowerState.patch"))
                        .replace("-      runImpl();", "-      runOther();"));

        Process build = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "src/build/java/PatchRatis.java",
                        "sources",
                        patches.toString(),
                        OriginalRatis.jars().toString(),
                        work.resolve("out").toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(build.waitFor()).isNotZero();
        assertThat(output).contains("does not apply to org/apache/ratis/server/impl/FollowerState.java", "runOther");
    }

    @Test
    void anotherReleaseIsRefusedByItsNumber() {
        assertThatThrownBy(() -> RatisClasses.requireVersion("3.4.0"))
                .asInstanceOf(InstanceOfAssertFactories.type(StartRefusedException.class))
                .satisfies(refusal -> assertThat(refusal.exitCode()).isEqualTo(ExitCode.BAD_CONFIGURATION))
                .extracting(Throwable::getMessage)
                .asString()
                .contains("Ratis 3.4.0", RatisClasses.VERSION);
    }
}
