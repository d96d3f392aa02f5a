package io.statehouse.raft.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogTimeTest {
    private static final long NOON = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
    private static final long DAY = Duration.ofDays(1).toMillis();

    private final AtomicLong clockMillis = new AtomicLong(NOON);
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong appliedMillis = new AtomicLong();
    private final LogTime time =
            new LogTime(() -> Instant.ofEpochMilli(clockMillis.get()), nanos::get, appliedMillis::get);

    @Test
    void isTheClockWhileThatIsNotBehind() {
        appliedMillis.set(NOON);

        assertThat(time.millis()).isEqualTo(NOON);
        assertThat(time.ahead()).isZero();
    }

    @Test
    void runsSlowerWhileItIsAheadOfTheClockUntilTheClockHasCaughtUp() {
        appliedMillis.set(NOON + 1_000);

        assertThat(time.millis()).isEqualTo(NOON + 1_000);
        assertThat(time.ahead()).isEqualTo(Duration.ofSeconds(1));
        for (int passed = 0; passed < 5_000; passed++) {
            pass(1);
            long _ = time.millis();
        }
        assertThat(time.millis()).isEqualTo(NOON + 1_000 + 4_500);
        pass(6_000);
        assertThat(time.millis()).isEqualTo(NOON + 11_000);
        pass(1);
        assertThat(time.millis()).isEqualTo(NOON + 11_001);
    }

    @Test
    void doesNotStandStillHoweverFarAheadItIs() {
        appliedMillis.set(NOON + 3_650 * DAY);
        long before = time.millis();

        pass(2_000);

        assertThat(time.millis()).isEqualTo(before + 1_800);
    }

    @Test
    void doesNotGoBackWithTheClock() {
        long before = time.millis();
        appliedMillis.set(before);

        clockMillis.addAndGet(-DAY);
        assertThat(time.millis()).isEqualTo(before);
        pass(1_000);

        assertThat(time.millis()).isEqualTo(before + 900);
    }

    @Test
    void goesOnFromWhereAnotherLeaderHasLeftIt() {
        appliedMillis.set(NOON + DAY);
        long _ = time.millis();

        appliedMillis.set(NOON + 2 * DAY);
        pass(10);

        assertThat(time.millis()).isEqualTo(NOON + 2 * DAY);
        pass(1_000);
        assertThat(time.millis()).isEqualTo(NOON + 2 * DAY + 900);
    }

    @Test
    void whatIsStampedWhileLogTimeIsResetDoesNotTakeItAheadAgain() {
        appliedMillis.set(NOON + DAY);
        assertThat(time.millis()).isEqualTo(NOON + DAY);

        time.beginReset();
        assertThat(time.millis()).isEqualTo(NOON);
        appliedMillis.set(NOON);
        time.endReset();
        pass(10);

        assertThat(time.millis()).isEqualTo(NOON + 10);
    }

    @Test
    void followsAResetByAnotherLeader() {
        appliedMillis.set(NOON + DAY);
        assertThat(time.millis()).isEqualTo(NOON + DAY);

        appliedMillis.set(NOON);

        assertThat(time.millis()).isEqualTo(NOON);
        assertThat(time.ahead()).isZero();
    }

    @Test
    void aFormerLeaderDoesNotTakeItAheadAgainHoursAfterAReset() {
        appliedMillis.set(NOON + DAY);
        assertThat(time.millis()).isEqualTo(NOON + DAY);

        // Another leader has it set back, and moves it on beyond where it was here.
        pass(2 * DAY);
        appliedMillis.set(NOON + 2 * DAY);
        time.restart();

        assertThat(time.millis()).isEqualTo(NOON + 2 * DAY);
    }

    @Test
    void whatAFollowerWasAskedWhileClocksWereAheadIsNotStampedLater() {
        clockMillis.addAndGet(DAY);
        assertThat(time.millis()).isEqualTo(NOON + DAY);

        clockMillis.set(NOON);
        appliedMillis.set(NOON);

        assertThat(time.millis()).isEqualTo(NOON);
    }

    private void pass(long millis) {
        clockMillis.addAndGet(millis);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
