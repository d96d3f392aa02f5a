package io.statehouse.cluster.bench.core;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Stamp;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A state machine and a generator of its log: puts of 256 bytes by ten agents in turn, with 400 keys each. */
final class Workbench implements AutoCloseable {
    static final int AGENTS = 10;
    static final int KEYS_PER_AGENT = 400;

    private static final int VALUES = 64;
    private static final long FIRST_MILLIS = 1_800_000_000_000L;
    private static final int FILL_BATCH = 256;

    private final StateMachine state;
    private final SplittableRandom random = new SplittableRandom(1);
    private final LoggedPuts puts = new LoggedPuts(random);
    private final List<JsonBytes> values = LoggedPuts.values(VALUES);
    private final long firstMillis;
    private long made;
    private long entries;

    Workbench(Engine engine) {
        this.state = engine.open();
        this.firstMillis = FIRST_MILLIS;
    }

    /** Continues the log of a copy of a backup. */
    Workbench(Path backup) {
        this.state = Engine.openCopyOf(backup);
        this.made = state.progress().commitTs().value();
        this.entries = state.progress().position().index();
        this.firstMillis = state.progress().logWallMillis() - made;
    }

    static Agent agent(long number) {
        return new Agent(Agent.DEFAULT_NAMESPACE, "agent-" + number % AGENTS);
    }

    static String keyName(int number) {
        return "state/key-" + number;
    }

    StateMachine state() {
        return state;
    }

    SplittableRandom random() {
        return random;
    }

    /** Returns the number of transactions that {@link #next} has generated. */
    long made() {
        return made;
    }

    /** Returns the next log entry with this many transactions, decoded from bytes as on a replica. */
    LoggedBatch next(int transactions) {
        List<KeyOperation.Put> operations = IntStream.range(0, transactions)
                .mapToObj(unused -> new KeyOperation.Put(
                        agent(made++).key(keyName(random.nextInt(KEYS_PER_AGENT))), values.get(random.nextInt(VALUES))))
                .toList();
        LoggedBatch batch = puts.batch(firstMillis + made, made, operations);
        return LogCodec.decode(ByteBuffer.wrap(LogCodec.encode(batch)));
    }

    /** Applies an entry and returns the number of replies. */
    int apply(LoggedBatch batch) {
        return state.execute(new LogPosition(1, ++entries), batch).size();
    }

    /** Applies one command in its own entry. */
    Reply execute(Command command) {
        made++;
        byte[] salt = new byte[Long.BYTES];
        random.nextBytes(salt);
        var batch = new LoggedBatch(new Stamp(firstMillis + made, salt), 1, made, List.of(command));
        return state.execute(new LogPosition(1, ++entries), batch).getFirst();
    }

    /** An id for the next command. */
    TxnId id() {
        return puts.id(firstMillis + made);
    }

    /** Fills the state with this many commits. */
    void fill(long commits) {
        while (made < commits) {
            int unused = apply(next((int) Math.min(FILL_BATCH, commits - made)));
        }
        if (state.progress().commitTs().value() != commits) {
            throw new IllegalStateException("a store of " + state.progress().commitTs() + " commits, not " + commits);
        }
    }

    @Override
    public void close() {
        state.close();
    }
}
