package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StandstillTest {
    private final StallDetector standstill = new StallDetector(2);

    @Test
    void whatStandsBelowItsDueAtSoManyLooksIsFound() {
        assertThat(standstill.isFound(5, 6)).isFalse();
        assertThat(standstill.isFound(5, 6)).isFalse();
        assertThat(standstill.isFound(5, 7)).isTrue();
    }

    @Test
    void whatHasAReasonThatPassesIsLookedAtAnew() {
        assertThat(standstill.isFound(5, 6)).isFalse();
        assertThat(standstill.isFound(5, 6)).isFalse();
        assertThat(standstill.isFound(5, 6)).isTrue();

        standstill.reset();

        assertThat(standstill.isFound(5, 6)).isFalse();
        assertThat(standstill.isFound(5, 6)).isTrue();
    }

    /** No clock is involved, so a pause of the process between two checks does not count. */
    @Test
    void aWaitIsFoundOnlyAfterConsecutiveChecks() {
        assertThat(standstill.isFound(false)).isFalse();
        assertThat(standstill.isFound(true)).isFalse();
        assertThat(standstill.isFound(false)).isFalse();
        assertThat(standstill.isFound(true)).isFalse();
        assertThat(standstill.isFound(true)).isTrue();
    }

    @Test
    void whatGoesOnOrHasNothingToDoIsNot() {
        for (int look = 0; look < 5; look++) {
            assertThat(standstill.isFound(look, 100)).isFalse();
        }
        for (int look = 0; look < 5; look++) {
            assertThat(standstill.isFound(100, 100)).isFalse();
        }
    }
}
