package io.statehouse.node.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WaitDeadlinesTest {
    private final WaitDeadlines deadlines = new WaitDeadlines(new SplittableRandom(1));

    @AfterEach
    void close() {
        deadlines.close();
    }

    @Test
    void aWaitThatTakesTooLongFailsAndTheOneBehindItGoesOn() {
        var wait = new CompletableFuture<String>();

        var bounded = deadlines.within(Duration.ofMillis(1), wait);

        assertThatThrownBy(bounded::join).hasCauseInstanceOf(TimeoutException.class);
        assertThat(wait).isNotDone();
    }

    @Test
    void whatEndsInTimeIsPassedOn() {
        var answered = new CompletableFuture<String>();
        var failed = new CompletableFuture<String>();
        var first = deadlines.within(Duration.ofDays(1), answered);
        var second = deadlines.within(Duration.ofDays(1), failed);

        answered.complete("yes");
        failed.completeExceptionally(new IllegalStateException("no"));

        assertThat(first).isCompletedWithValue("yes");
        assertThatThrownBy(second::join).hasRootCauseMessage("no");
    }

    @Test
    void afterTheEndNobodyWaits() {
        deadlines.close();

        assertThatThrownBy(deadlines.within(Duration.ofDays(1), new CompletableFuture<>())::join)
                .hasCauseInstanceOf(ServiceException.class);
    }

    @Test
    void whatMayHappenAllTheSameIsNotSaidToHaveFailed() {
        var late = deadlines.committedWithin(Duration.ofMillis(1), new CompletableFuture<>());
        assertThat(kindOf(late)).isEqualTo(ErrorKind.OUTCOME_UNKNOWN);

        deadlines.close();

        var afterTheEnd = deadlines.committedWithin(Duration.ofDays(1), new CompletableFuture<>());
        assertThat(kindOf(afterTheEnd)).isEqualTo(ErrorKind.OUTCOME_UNKNOWN);
    }

    private static ErrorKind kindOf(CompletableFuture<?> failed) {
        return Failures.of(assertThatThrownBy(failed::join).actual()).kind();
    }

    @Test
    void whatHasEndedIsNotWaitedFor() {
        var done = CompletableFuture.completedFuture("yes");

        assertThat(deadlines.within(Duration.ofDays(1), done)).isSameAs(done);
    }
}
