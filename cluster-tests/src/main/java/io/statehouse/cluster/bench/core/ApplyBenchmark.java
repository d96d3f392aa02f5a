package io.statehouse.cluster.bench.core;

import io.statehouse.statemachine.command.LoggedBatch;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the transactions per second that one thread applies: decide, project, journal, ledger and write. */
@State(Scope.Thread)
public class ApplyBenchmark {
    private static final int TRANSACTIONS = 256;
    // Bounds the memory that the trees use.
    private static final long COMMITS_MAX = 250_000;

    @Param
    public Engine engine = Engine.MEMORY;

    /** Transactions per entry. Must divide {@value #TRANSACTIONS}. */
    @Param({"1", "64", "256"})
    public int batch = 1;

    private @Nullable Workbench bench;
    private List<LoggedBatch> entries = List.of();

    /** Prepares the next entries, and replaces a state that has grown large with an empty one. */
    @Setup(Level.Invocation)
    public void make() {
        if (bench != null && bench.made() >= COMMITS_MAX) {
            close();
        }
        Workbench open = bench == null ? new Workbench(engine) : bench;
        bench = open;
        entries = IntStream.range(0, TRANSACTIONS / batch)
                .mapToObj(unused -> open.next(batch))
                .toList();
    }

    @Benchmark
    @OperationsPerInvocation(TRANSACTIONS)
    public int apply() {
        Workbench open = Objects.requireNonNull(bench);
        int replies = 0;
        for (LoggedBatch entry : entries) {
            replies += open.apply(entry);
        }
        return replies;
    }

    @TearDown
    public void close() {
        Objects.requireNonNull(bench).close();
        bench = null;
    }
}
