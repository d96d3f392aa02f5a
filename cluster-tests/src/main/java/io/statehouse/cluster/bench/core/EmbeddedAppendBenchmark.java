package io.statehouse.cluster.bench.core;

import io.statehouse.client.Json;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures an agent's writes through the regular client to an in-memory node in the same JVM. */
@State(Scope.Thread)
public class EmbeddedAppendBenchmark {
    private static final int UNDER_WAY = 64;
    private static final int TOGETHER = 100;

    private @Nullable EmbeddedSession session;

    /** Starts with an empty node, because appended events stay in memory. */
    @Setup(Level.Iteration)
    public void start() {
        session = new EmbeddedSession();
    }

    /** Appends events to one session sequentially. */
    @Benchmark
    public Json append() {
        return Objects.requireNonNull(session).append().join();
    }

    /** Appends events to one session, with 64 in flight. */
    @Benchmark
    @OperationsPerInvocation(UNDER_WAY)
    public int appendPipelined() {
        return Objects.requireNonNull(session).appendAtOnce(UNDER_WAY);
    }

    /** Appends items to one list in sequential transactions of 100. */
    @Benchmark
    @OperationsPerInvocation(TOGETHER)
    public long appendTogether() {
        return Objects.requireNonNull(session).appendTogether(TOGETHER);
    }

    @TearDown(Level.Iteration)
    public void close() {
        Objects.requireNonNull(session).close();
    }
}
