package io.statehouse.cluster.bench.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.bench.trace.Marks.Mark;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TraceTest {
    private static final String WORKER = "n1-SegmentedRaftLogWorker";

    @TempDir
    private Path directory;

    /** They are named by text, and nobody else would notice that one was renamed. */
    @ParameterizedTest
    @EnumSource
    void everyPlaceIsAMethodOfTheProduct(Place place) throws ClassNotFoundException {
        Class<?> type = Class.forName(place.type(), false, getClass().getClassLoader());

        assertThat(Arrays.stream(type.getDeclaredMethods()).map(Method::getName))
                .contains(place.method());
    }

    @Test
    @SuppressWarnings("EnumOrdinal") // marks name places by their numbers
    void marksAreReadInTheOrderOfTheirTimesAndTheOldestGo() {
        Path file = directory.resolve("marks");
        var marks = new Marks(file);
        marks.add(1, Place.CALL.ordinal(), "main");
        LongStream.range(0, Marks.MARKS_MAX - 1).forEach(i -> marks.add(5 + i, Place.FORCE.ordinal(), WORKER));
        marks.add(3, Place.SEND.ordinal(), "a name that is longer than what is kept of one".repeat(4));

        List<Mark> read = Marks.read(file);

        assertThat(read).hasSize(Marks.MARKS_MAX);
        assertThat(read.get(0).place()).isEqualTo(Place.SEND);
        assertThat(read.get(0).thread()).startsWith("a name that is longer");
        assertThat(read.get(1)).isEqualTo(new Mark(5, Place.FORCE, WORKER));
    }

    @Test
    void eachPlaceCountsFromTheCallThatItBelongsTo() {
        var client = List.of(
                new Mark(500, Place.ANSWERED, "main"),
                new Mark(1_000, Place.CALL, "main"),
                new Mark(9_000, Place.ANSWERED, "main"),
                new Mark(20_000, Place.CALL, "main"),
                new Mark(30_000, Place.ANSWERED, "main"),
                new Mark(40_000, Place.CALL, "main"),
                new Mark(50_000, Place.ANSWERED, "main"));
        var leader = List.of(
                new Mark(4_000, Place.FORCE, WORKER),
                new Mark(5_000, Place.FORCE, WORKER),
                new Mark(10_000, Place.FORCE, WORKER),
                new Mark(24_000, Place.FORCE, WORKER),
                new Mark(25_000, Place.REPLY, "a leader answers no leader"),
                new Mark(26_000, Place.SEND, "in one commit only"),
                new Mark(45_000, Place.FORCE, WORKER));

        CommitTrace trace = CommitTrace.of(Map.of(ProcessRole.CLIENT, client, ProcessRole.LEADER, leader), 0);

        assertThat(trace.commits()).isEqualTo(3);
        assertThat(trace.steps())
                .containsExactly(
                        new CommitTrace.Step(ProcessRole.CLIENT, "main", Place.CALL, 0, 0),
                        new CommitTrace.Step(ProcessRole.LEADER, WORKER, Place.FORCE, 4, 4),
                        new CommitTrace.Step(ProcessRole.CLIENT, "main", Place.ANSWERED, 10, 10));
        assertThat(CommitTrace.of(Map.of(ProcessRole.CLIENT, client), 20_000).commits())
                .isEqualTo(2);
    }

    @Test
    void threadsOfOneKindHaveOneName() {
        String printed = """
                "n1-proposer" #41 [812] daemon prio=5 os_prio=0 cpu=1.2ms elapsed=3.1s tid=0x00007f nid=812 waiting  [0x0]
                   java.lang.Thread.State: WAITING (parking)
                "n1@group-1A2B->n2-GrpcLogAppender-LogAppenderDaemon" #42 daemon prio=5 tid=0x00007f nid=0x32d waiting
                "C2 CompilerThread0" #9 [814] daemon prio=9 os_prio=0 cpu=1.2ms elapsed=3.1s tid=0x00007f nid=814 runnable
                """;

        assertThat(ThreadTimes.names(printed))
                .containsOnly(
                        Map.entry(812L, "n1-proposer"),
                        Map.entry(813L, "n1->n2-GrpcLogAppender-LogAppenderDaemon"),
                        Map.entry(814L, "C2 CompilerThread0"));
        assertThat(ThreadTimes.plain("statehouse-calls-17")).isEqualTo("statehouse-calls-*");
    }
}
