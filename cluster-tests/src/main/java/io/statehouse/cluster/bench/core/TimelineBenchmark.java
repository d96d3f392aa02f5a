package io.statehouse.cluster.bench.core;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the cost of timelines on RocksDB, by the number of events in their namespace. */
@State(Scope.Thread)
public class TimelineBenchmark {
    private static final int DEPTH = 3;
    private static final int KEYS_READ_MAX = 1_000;

    /** The number of events in the namespace before the fork. */
    @Param({"10", "100000"})
    public int events = 10;

    private @Nullable Workbench bench;
    private List<Key> onMain = List.of();
    private TimelineId deepest = TimelineId.MAIN;

    /** Creates the store and three nested timelines without writes. */
    @Setup
    public void fill() {
        Workbench open = new Workbench(Engine.ROCKS);
        bench = open;
        open.fill(events);
        onMain = LongStream.rangeClosed(1, Math.min(events, KEYS_READ_MAX))
                .mapToObj(at -> Objects.requireNonNull(open.state().journal().find(new CommitTs(at)))
                        .events()
                        .getFirst()
                        .key())
                .toList();
        for (int depth = 1; depth <= DEPTH; depth++) {
            deepest = fork(open, "depth-" + depth, deepest);
        }
    }

    private static TimelineId fork(Workbench open, String name, TimelineId parent) {
        Reply made = open.execute(new CreateTimeline(
                open.id(),
                Agent.DEFAULT_NAMESPACE,
                name,
                new CreateTimeline.Fork(parent, null),
                0,
                false,
                CommitOrigin.NONE));
        return new TimelineId(((Reply.Committed) made).versions().getFirst().intValue());
    }

    /** Forks a timeline from main and deletes it, which takes two commits. */
    @Benchmark
    public Reply forkAndDelete() {
        Workbench open = Objects.requireNonNull(bench);
        TimelineId made = fork(open, "fork", TimelineId.MAIN);
        return open.execute(new DeleteTimeline(open.id(), Agent.DEFAULT_NAMESPACE, made, CommitOrigin.NONE));
    }

    @Benchmark
    public @Nullable StoredEntry readOnMain() {
        Workbench open = Objects.requireNonNull(bench);
        return open.state().view().find(anyKey(open));
    }

    /** Reads of the same keys on a timeline with three ancestors, none of which has written them. */
    @Benchmark
    public @Nullable StoredEntry readUnchangedAtDepthThree() {
        Workbench open = Objects.requireNonNull(bench);
        Key key = anyKey(open);
        Agent there = new Agent(deepest, key.agent().namespace(), key.agent().id());
        return open.state().view().find(there.key(key.name()));
    }

    private Key anyKey(Workbench open) {
        return onMain.get(open.random().nextInt(onMain.size()));
    }

    @TearDown
    public void close() {
        Objects.requireNonNull(bench).close();
    }
}
