package io.statehouse.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.statehouse.raft.disk.DiskGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskTrendTest {
    private final Path directory;
    private long hour;
    private long bytes;
    private DiskTrend trend;

    DiskTrendTest(@TempDir Path directory) {
        this.directory = directory;
        restart();
    }

    private static long steady(long hour) {
        return 100_000 + 1_000 * hour;
    }

    private void restart() {
        trend = new DiskTrend(directory, () -> Instant.EPOCH.plus(Duration.ofHours(hour)), () -> bytes);
        trend.sampleIfDue();
    }

    private void run(int hours, LongUnaryOperator size) {
        for (int step = 0; step < hours; step++) {
            bytes = size.applyAsLong(++hour);
            trend.sampleIfDue();
        }
    }

    @Test
    void growthIsUnknownForADayAndThenSurvivesRestarts() {
        run(24, DiskTrendTest::steady);
        assertThat(trend.bytesPerDay()).isNull();
        run(1, DiskTrendTest::steady);
        assertThat(trend.bytesPerDay()).isEqualTo(24_000);
        restart();
        assertThat(trend.bytesPerDay()).isEqualTo(24_000);
    }

    @Test
    void compactionsHardlyMoveTheEstimate() {
        run(143, at -> steady(at) + 2_000 * (at % 18));
        run(1, at -> 2 * steady(at));
        assertThat(trend.bytesPerDay()).isCloseTo(24_000, withinPercentage(10));
    }

    @Test
    void growthThatEndedAWeekAgoIsForgotten() {
        run(100, DiskTrendTest::steady);
        run(170, at -> 200_000);
        assertThat(trend.bytesPerDay()).isZero();
    }

    @Test
    void clockJumpsGiveNoEstimate() {
        run(2, DiskTrendTest::steady);
        hour += 48;
        run(2, DiskTrendTest::steady);
        assertThat(trend.bytesPerDay()).isNull();
        run(24, DiskTrendTest::steady);
        hour = 3;
        run(1, DiskTrendTest::steady);
        assertThat(trend.bytesPerDay()).isNull();
    }

    @Test
    void aDamagedFileAndTheTimeWithoutAStoreAreIgnored() throws IOException {
        Files.writeString(directory.resolve(DiskGuard.STORE_SIZES), "not sizes".repeat(99));
        restart();
        run(30, at -> 0);
        run(25, DiskTrendTest::steady);
        assertThat(trend.bytesPerDay()).isEqualTo(24_000);
    }
}
