package io.statehouse.cluster.simulation;

import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.StoreDump;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One replica: the real state machine on a disk, fed from the log as Raft would. */
final class SimulatedReplica implements AutoCloseable {
    private final Fuse fuse = new Fuse();
    private final Limits limits;
    private Disk disk;
    private Store store;
    private StateMachine state;

    /** What a crash would leave, as this replica tells the log that may be purged up to there. */
    private LogPosition durable = LogPosition.NONE;

    SimulatedReplica(Disk disk, Limits limits) {
        this.limits = limits;
        this.disk = disk;
        this.store = fuse.before(disk.open());
        this.state = StateMachine.open(store, limits);
    }

    StateMachine state() {
        return state;
    }

    /** Every row that there is. */
    List<ByteBuffer> rows() {
        return StoreDump.bytesOf(store);
    }

    LogPosition durable() {
        return durable;
    }

    /** Applies an entry; null when it carries no commands. */
    @Nullable
    List<Reply> apply(LogPosition position, SimulatedLog.Entry entry) {
        if (entry.bytes() == null) {
            state.skip(position);
            return null;
        }
        return state.execute(position, LogCodec.decode(ByteBuffer.wrap(entry.bytes())));
    }

    /** What lets this replica die inside its next write or flush. */
    Fuse fuse() {
        return fuse;
    }

    void flush() {
        LogPosition reached = state.applied();
        state.makeDurable();
        durable = reached;
    }

    /** Dies and starts again from its disk. */
    void crash() {
        disk.crash();
        reopen();
    }

    /** A copy of this replica's disk as it is now. */
    Disk snapshot() {
        Disk copy = disk.copy();
        durable = state.applied();
        return copy;
    }

    /** Starts again from a copy of another replica's disk. */
    void install(Disk copy) {
        disk.close();
        disk = copy;
        reopen();
    }

    private void reopen() {
        fuse.putOut();
        store = fuse.before(disk.open());
        state = StateMachine.open(store, limits);
        durable = state.applied();
    }

    @Override
    public void close() {
        disk.close();
    }
}
