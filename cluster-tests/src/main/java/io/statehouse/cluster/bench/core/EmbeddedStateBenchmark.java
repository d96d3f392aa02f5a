package io.statehouse.cluster.bench.core;

import io.statehouse.client.Json;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures an agent's reads of its session's state from a node in the same JVM. */
@State(Scope.Thread)
public class EmbeddedStateBenchmark {
    private static final int AT_ONCE = 100;

    @Param({"100", "10000"})
    public int events = AT_ONCE;

    private @Nullable EmbeddedSession session;

    @Setup
    public void start() {
        var open = new EmbeddedSession();
        session = open;
        for (int there = 0; there < events; there += AT_ONCE) {
            int unused = open.appendAtOnce(AT_ONCE);
        }
    }

    /** Reads the session state that the node maintains. */
    @Benchmark
    public Json readState() {
        return Objects.requireNonNull(session).state();
    }

    @TearDown
    public void close() {
        Objects.requireNonNull(session).close();
    }
}
