package io.statehouse.raft.archive;

import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.Applied;
import java.time.InstantSource;
import java.util.random.RandomGenerator;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The parts of a member that its archive uses.
 *
 * @param clock log time
 * @param random cryptographically strong and thread-safe
 * @param appendEntry proposes a log entry that is harmless at any time, without waiting for it
 */
public record ArchivedMember(
        String id,
        RaftServer.Division division,
        Replica replica,
        SnapshotDirectory directory,
        InstantSource clock,
        RandomGenerator random,
        Runnable appendEntry) {
    /** Ratis reports a leader as ready just before its first entry is applied, and a base needs a position. */
    boolean isLeading() {
        return division.getInfo().isLeaderReady() && replica.entries().reached() >= 0;
    }

    long term() {
        return division.getInfo().getCurrentTerm();
    }

    Applied applied() {
        return replica.query(StateMachine::progress);
    }

    /** Returns the first index that the Raft log has, or will have next if it is empty. */
    long logStart() {
        RaftLog log = division.getRaftLog();
        long start = log.getStartIndex();
        return start < 0 ? log.getNextIndex() : start;
    }
}
