package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.Stamp;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Executes commands one by one, at a wall time that the test moves. */
public final class CoreCommands {
    static final long START = 1_800_000_000_000L;

    long now = START;
    private final StateMachine state;
    private long index;

    public CoreCommands(StateMachine state) {
        this.state = state;
    }

    public void put(Key key, String text) {
        write("put-" + index, new KeyOperation.Put(key, json(text)));
    }

    void write(String id, KeyOperation... operations) {
        execute(new CommitTransaction(new TxnId(id), List.of(operations), List.of(), List.of(), CommitOrigin.NONE));
    }

    Reply execute(Command command) {
        LoggedBatch batch = new LoggedBatch(new Stamp(now, new byte[] {(byte) index}), 1, index, List.of(command));
        return state.execute(new LogPosition(1, index++), batch).getFirst();
    }

    List<Reply> executeTogether(List<? extends Command> commands) {
        LoggedBatch batch = new LoggedBatch(new Stamp(now, new byte[] {(byte) index}), 1, index, List.copyOf(commands));
        return state.execute(new LogPosition(1, index++), batch);
    }

    /** Returns a transaction with one operation for each number below {@code count}. */
    static CommitTransaction transaction(String id, int count, IntFunction<KeyOperation> operation) {
        List<KeyOperation> operations =
                IntStream.range(0, count).mapToObj(operation).toList();
        return new CommitTransaction(new TxnId(id), operations, List.of(), List.of(), CommitOrigin.NONE);
    }

    /** Lets the grace period pass and ticks until nothing is due; returns the number of ticks. */
    int retainAll() {
        now += Limits.RETENTION_GRACE.toMillis();
        int ticks = 0;
        for (; state.isRetentionDue(now); ticks++) {
            assertThat(ticks).as("ticks of retention").isLessThan(1_000);
            execute(new RetainDue());
        }
        return ticks;
    }

    /** Forks a timeline from the present of its parent, or from a commit. */
    TimelineId fork(String namespace, TimelineId parent, @Nullable CommitTs at) {
        String name = "fork-" + index;
        Reply reply = execute(new CreateTimeline(
                new TxnId(name), namespace, name, new CreateTimeline.Fork(parent, at), 0, false, CommitOrigin.NONE));
        return new TimelineId(((Reply.Committed) reply).versions().getFirst().intValue());
    }

    static JsonBytes json(String text) {
        return JsonBytes.ofTrusted(("\"" + text + "\"").getBytes(StandardCharsets.UTF_8));
    }
}
