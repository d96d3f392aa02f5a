package io.statehouse.cluster.bench.peer;

import io.statehouse.cluster.bench.load.Caller;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import java.nio.file.Path;
import java.time.Duration;

/** A running system under comparison. Closing it ends its processes. */
public interface Peer extends AutoCloseable {
    /**
     * The parameters for starting a system.
     *
     * @param directory an empty directory, with a subdirectory for each system
     * @param nodeFlags JVM flags for each Statehouse node
     * @param callMax the timeout of a call to one node
     * @param electionMillis the minimum election timeout, which is half the maximum; 0 for the system's default
     */
    record Setup(Path directory, String nodeFlags, Duration callMax, int electionMillis) {}

    /** Returns the system's name and version. */
    String version();

    /** Writes what the workloads read. Called once. */
    void fill();

    Sample measure(PeerWorkload workload, Schedule schedule);

    @Override
    void close();

    /** A system of three nodes that elect a leader. */
    interface Replicated extends Peer {
        /** Returns a writer that fails over when a node does not respond. */
        Caller writer(int number);

        /** Kills the leader as a crash would. */
        void killLeader();

        /** Restarts the killed node and waits until all nodes are serving. */
        void restart();
    }
}
