package io.statehouse.cluster.bench.load;

import io.statehouse.cli.load.LoadGenerator;
import io.statehouse.cli.load.Tally;
import io.statehouse.cli.load.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Measures a closed-loop load, in which each caller starts its next operation when the previous one completes. */
public final class ClosedLoop {
    /** The time that operations in flight get to finish after the measurement. */
    private static final long DRAIN_SECONDS_MAX = 60;

    private ClosedLoop() {}

    public static Sample run(Schedule schedule, Callers callers) {
        List<Caller> made = new ArrayList<>();
        try {
            for (int i = 0; i < schedule.callers(); i++) {
                made.add(callers.caller(i));
            }
            Window window = schedule.window();
            var tally = new Tally(window);
            var load = LoadGenerator.closedLoop(
                    made.stream()
                            .<LongConsumer>map(caller -> began -> tally.measure(began, caller::call))
                            .toList(),
                    window::hasEnded);
            CpuShare share = Schedule.awaitEnd(window);
            load.get(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
            return Sample.of(tally, schedule.callers(), share);
        } catch (Exception e) {
            throw new IllegalStateException("the load could not be run: " + e, e);
        } finally {
            made.forEach(Caller::close);
        }
    }
}
