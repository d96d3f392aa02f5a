package io.statehouse.cluster.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher's memory sizing, on imitations of /proc and the cgroup file systems. */
class MemorySizingTest {
    private static final Path SCRIPTS = ProjectRoot.find().resolve("scripts");

    @ParameterizedTest
    @CsvSource({
        "2, /, /, 1073741824, max, 1024",
        "2, /, /pod/node, max, 2147483648, 2048",
        "2, /, /pod/node, 1073741824, 2147483648, 1024",
        "2, /, /pod/node, max, max, ''",
        "1, /docker/abc, /docker/abc, 536870912, 1, 512",
        "1, /outer, /outer/pod/node, 9223372036854771712, 1073741824, 1024",
        "1, /, /pod/node, 9223372036854771712, 68719476736, ''"
    })
    void findsTheLowestLimit(
            int version, String root, String group, String top, String leaf, String expected, @TempDir Path proc)
            throws Exception {
        Path mount = proc.resolve("mount");
        String file = version == 1 ? "memory.limit_in_bytes" : "memory.max";
        write(proc.resolve("meminfo"), "MemTotal:       16777216 kB");
        write(proc.resolve("self/cgroup"), version == 1 ? "5:cpu:/\n4:memory:" + group + "\n0::/" : "0::" + group);
        write(
                proc.resolve("self/mountinfo"),
                "1 0 0:1 / / rw - ext4 /dev/a rw\n2 1 0:2 " + root + " " + mount + " ro shared:9 - "
                        + (version == 1 ? "cgroup cgroup rw,memory" : "cgroup2 cgroup2 rw,memory_recursiveprot"));
        write(mount.resolve(file), top);
        write(mount.resolve("pod/node").resolve(file), leaf);

        assertThat(call("memory_limit_mib", proc.toString())).isEqualTo(expected);
    }

    @Test
    void changesNothingWithoutCgroups(@TempDir Path proc) throws Exception {
        assertThat(call("memory_flags", call("memory_limit_mib", proc.toString()), ""))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2048, '', -Xmx1024m, memory.min",
        "1024, '', MaxDirectMemorySize, memory.min",
        "1023, '', memory.min.mib=1024, -Xmx",
        "512, -Xmx200m, cache.mib, memory.min",
        "2048, -Xmx300m, cache.mib, -Xmx",
        "2048, -Xms1500m, cache.mib, -Xmx",
        "2048, -XX:MaxRAMPercentage=30, cache.mib, -X",
        "2048, -XX:MaxDirectMemorySize=1g, -Xmx, Direct",
        "2048, -Dstatehouse.rocksdb.cache.mib=9, memtables.mib, cache.mib"
    })
    void sizesWhatTheUserHasNot(String limit, String own, String present, String absent) throws Exception {
        assertThat(call("memory_flags", limit, own)).contains(present).doesNotContain(absent);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }

    private static String call(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "bash", "-euc", ". \"$0\"; \"$@\"", SCRIPTS.resolve("memory.sh").toString()));
        command.addAll(List.of(words));
        Process bash = new ProcessBuilder(command).redirectErrorStream(true).start();
        String out = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(out).isZero();
        return out.strip();
    }
}
