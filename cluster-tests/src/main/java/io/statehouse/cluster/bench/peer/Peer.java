package io.statehouse.cluster.bench.peer;

import io.statehouse.cluster.bench.load.Caller;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import java.nio.file.Path;
import java.time.Duration;

/** A running system under comparison. Closing it ends its processes. */
public interface Peer extends AutoCloseable {
    /**
     * How a system is started.
     *
     * @param directory empty; each system has a directory of its own in it
     * @param nodeFlags flags for the JVM of each Statehouse node
     * @param callMax how long a call to one node may take
     * @param electionMillis the shortest wait for a leader before an election, the longest being twice that; 0 = the default of the
     *     system
     */
    record Setup(Path directory, String nodeFlags, Duration callMax, int electionMillis) {}

    /** What it calls itself, with its version. */
    String version();

    /** Writes what the workloads read. Called once. */
    void fill();

    Sample measure(PeerWorkload workload, Schedule schedule);

    @Override
    void close();

    /** One of three nodes that elect a leader. */
    interface Replicated extends Peer {
        /** A caller that writes, and that tries another node when one does not answer. */
        Caller writer(int number);

        /** Ends the process that leads, as a crash would. */
        void killLeader();

        /** Starts what was killed, and waits until all nodes serve. */
        void restart();
    }
}
