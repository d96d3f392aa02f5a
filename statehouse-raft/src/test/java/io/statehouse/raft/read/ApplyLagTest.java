package io.statehouse.raft.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readiness depends on the age of the state, however many entries are outstanding. */
class ApplyLagTest {
    private long applied;
    private long now;
    private final ApplyLag lag = new ApplyLag(() -> applied, () -> now, Duration.ofNanos(5));

    @Test
    void startingMemberMustReachTheLeadersIndex() {
        assertThat(lag.isCaughtUp()).isFalse();
        lag.record(10, now);
        assertThat(lag.isCaughtUp()).isFalse();
        applied = 10;
        assertThat(lag.isCaughtUp()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"4, true", "8, false", "100, false"})
    void steadyLagIsJudgedByItsDuration(int delay, boolean isCaughtUp) {
        for (now = 0; now < 200; now++) {
            lag.record(now * 1_000, now);
            applied = (now - delay) * 1_000;
        }
        assertThat(lag.isCaughtUp()).isEqualTo(isCaughtUp);
        assertThat(lag.isBehind()).isEqualTo(!isCaughtUp);
    }

    @Test
    void silentLeaderProvesNothing() {
        lag.record(0, now);
        now = 6;
        assertThat(lag.isCaughtUp()).isFalse();
        assertThat(lag.isBehind()).isFalse();
    }
}
