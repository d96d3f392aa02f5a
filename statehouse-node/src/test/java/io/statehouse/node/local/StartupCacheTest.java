package io.statehouse.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupCacheTest {
    @TempDir
    private Path directory;

    private final Instant now = Instant.now();

    @Test
    void oneNodeBuildsTheCacheAndAnAbandonedBuildIsRetriedLater() throws IOException {
        Path cache = directory.resolve("statehouse/node.aot");

        assertThat(StartupCache.claim(cache, now)).isTrue();
        assertThat(StartupCache.claim(cache, now)).isFalse();
        assertThat(StartupCache.claim(cache, now.plus(Duration.ofHours(1)))).isTrue();

        Files.move(directory.resolve("statehouse/node.aot.building"), cache);
        assertThat(StartupCache.claim(cache, now)).isFalse();
    }

    @Test
    void leastRecentlyUsedCachesAreDeleted() throws IOException {
        for (int age = 1; age <= 5; age++) {
            Path cache = Files.createFile(directory.resolve(age + ".aot"));
            Files.setLastModifiedTime(cache, FileTime.from(now.minus(Duration.ofDays(age))));
        }

        assertThat(StartupCache.claim(directory.resolve("new.aot"), now)).isTrue();

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("1.aot", "2.aot", "3.aot", "new.aot.building");
    }
}
