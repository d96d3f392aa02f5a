package io.statehouse.raft.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacerTest {
    private static final long STEP_NANOS = 100_000;

    private final List<Long> pauses = new ArrayList<>();
    private long nanos;
    private boolean isUrgent;
    private final Pacer pacer = new Pacer(Duration.ofSeconds(1), () -> isUrgent, () -> nanos, pause -> {
        pauses.add(pause);
        nanos += pause;
    });

    @Test
    void burstIsSplitIntoSlicesThatUseAQuarterOfTheTime() {
        work(Duration.ofMillis(200));

        assertThat(pauses).hasSize(200).containsOnly(Duration.ofMillis(3).toNanos());
    }

    @Test
    void backlogIsDelayedByLessThanThePeriod() {
        work(Duration.ofSeconds(10));

        assertThat(Duration.ofNanos(nanos)).isEqualTo(Duration.ofMillis(10_750));
    }

    @Test
    void shortOrUrgentWorkIsNotPaused() {
        work(Duration.ofNanos(9 * STEP_NANOS));
        isUrgent = true;
        work(Duration.ofMillis(200));

        assertThat(pauses).isEmpty();
    }

    private void work(Duration time) {
        for (long done = 0; done < time.toNanos(); done += STEP_NANOS) {
            nanos += STEP_NANOS;
            pacer.pauseIfDue();
        }
    }
}
