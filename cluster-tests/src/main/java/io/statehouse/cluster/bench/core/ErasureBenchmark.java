package io.statehouse.cluster.bench.core;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.state.ErasureReceipt;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * The cost of erasing one thread with its names, by the size of the store, on RocksDB. It excludes the disk cleanup.
 *
 * <p>Each invocation erases a thread that was just written, so its rows are in memory, and adds its commits to the store.
 */
@State(Scope.Thread)
public class ErasureBenchmark {
    static final int THREAD_COMMITS = 100;

    /** The events of other agents in the namespace at the start. */
    @Param({"100000"})
    public int events = 100_000;

    /** The absolute path that was given to {@code growth --keep}, whose stores are then reused; empty to fill new ones. */
    @Param({""})
    public String stores = "";

    private final List<JsonBytes> values = LoggedPuts.values(THREAD_COMMITS);
    private @Nullable Workbench bench;
    private String thread = "";

    @Setup
    public void fill() {
        Workbench open =
                stores.isEmpty() ? new Workbench(Engine.ROCKS) : new Workbench(Path.of(stores, "events-" + events));
        bench = open;
        open.fill(events);
        open.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
    }

    /** Writes the next thread, outside the measured time. */
    @Setup(Level.Invocation)
    public void writeThread() {
        Workbench open = Objects.requireNonNull(bench);
        thread = "thread-" + open.made();
        Agent agent = new Agent(Agent.DEFAULT_NAMESPACE, thread);
        for (int step = 0; step < THREAD_COMMITS; step++) {
            var put = new KeyOperation.Put(agent.key("checkpoints/" + step), values.get(step));
            open.execute(new CommitTransaction(open.id(), List.of(put), List.of(), List.of(), CommitOrigin.NONE));
        }
    }

    @Benchmark
    public ErasureReceipt eraseThread() {
        Workbench open = Objects.requireNonNull(bench);
        var scope = new ErasureScope(Agent.DEFAULT_NAMESPACE, List.of(ErasureTarget.agent(thread)), true);
        var started = (Reply.Committed) open.execute(new Erase(open.id(), scope, "benchmark", ""));
        while (open.state().erasures().isAnyRunning()) {
            open.execute(new RetainDue());
        }
        return Objects.requireNonNull(
                open.state().erasures().find(started.versions().getFirst()));
    }

    @TearDown
    public void close() {
        Objects.requireNonNull(bench).close();
    }
}
