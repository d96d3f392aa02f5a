package io.statehouse.cluster.bench.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.command.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("release")
class CoreBenchmarksTest {
    @ParameterizedTest
    @EnumSource
    void everyInvocationAppliesAsManyTransactionsAsItCountsFor(Engine engine) {
        var benchmark = new ApplyBenchmark();
        benchmark.engine = engine;
        for (int batch : new int[] {1, 64, 256}) {
            benchmark.batch = batch;
            benchmark.make();

            assertThat(benchmark.apply()).isEqualTo(256);
        }
        benchmark.close();
    }

    @Test
    void erasureBenchmarkErasesOneWholeThreadPerInvocation() {
        var benchmark = new ErasureBenchmark();
        benchmark.events = 10;
        benchmark.fill();
        try {
            for (int invocation = 0; invocation < 2; invocation++) {
                benchmark.writeThread();
                assertThat(benchmark.eraseThread().tally().versions()).isEqualTo(ErasureBenchmark.THREAD_COMMITS);
            }
        } finally {
            benchmark.close();
        }
    }

    @Test
    void anUnchangedKeyIsTheSameOnTheDeepestTimeline() {
        var benchmark = new TimelineBenchmark();
        benchmark.events = 1;
        benchmark.fill();

        assertThat(benchmark.forkAndDelete()).isInstanceOf(Reply.Committed.class);
        assertThat(benchmark.readUnchangedAtDepthThree())
                .isEqualTo(benchmark.readOnMain())
                .isNotNull();
        benchmark.close();
    }

    @Test
    void anEmbeddedSessionHoldsWhatWasAppended() {
        try (var session = new EmbeddedSession()) {
            assertThat(session.appendAtOnce(10)).isEqualTo(10);
            assertThat(session.appendTogether(100)).isPositive();

            assertThat(session.state().text()).contains("\"event_count\":10");
        }
    }
}
