package io.statehouse.cluster.bench.peer;

import io.statehouse.cluster.bench.load.Caller;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the workloads identically on every system that this process connects to. */
abstract class ConnectedPeer implements Peer {
    private final AtomicInteger runs = new AtomicInteger();

    /** A connection for one caller. */
    abstract PeerConnection connect() throws Exception;

    /** Runs before each measurement. */
    void prepare() {}

    @Override
    public void fill() {
        try (PeerConnection connection = connect()) {
            // Written before the others, so that it is the first event of the history.
            connection.put(Dataset.HISTORY_AGENT, Dataset.historyKey(0), Dataset.value(0));
        } catch (Exception e) {
            throw new IllegalStateException("the store cannot be filled", e);
        }
        Dataset.forEach(
                Dataset.EVENTS - 1,
                this::connect,
                (connection, i) ->
                        connection.put(Dataset.HISTORY_AGENT, Dataset.historyKey(i + 1), Dataset.value(i + 1)));
        Dataset.forEach(
                Dataset.AGENTS * Dataset.KEYS_PER_AGENT,
                this::connect,
                (connection, i) -> connection.put(
                        Dataset.agent(i / Dataset.KEYS_PER_AGENT),
                        Dataset.key(i % Dataset.KEYS_PER_AGENT),
                        Dataset.value(i)));
    }

    @Override
    public Sample measure(PeerWorkload workload, Schedule schedule) {
        int run = runs.incrementAndGet();
        prepare();
        return ClosedLoop.run(schedule, number -> new PeerCaller(connect(), workload, run, number));
    }

    /** Runs one workload over one connection. */
    private static final class PeerCaller implements Caller {
        private final PeerConnection connection;
        private final PeerWorkload workload;
        private final String name;
        private final SplittableRandom random;
        private int generation;
        private long version;

        PeerCaller(PeerConnection connection, PeerWorkload workload, int run, int number) {
            this.connection = connection;
            this.workload = workload;
            this.name = "pair-" + run + "-" + number + "-";
            this.random = new SplittableRandom(((long) run << Integer.SIZE) | number);
        }

        @Override
        public long call() throws Exception {
            String agent = Dataset.agent(random.nextInt(Dataset.AGENTS));
            String key = Dataset.key(random.nextInt(Dataset.KEYS_PER_AGENT));
            String value = Dataset.value(random.nextInt(Dataset.VALUES));
            switch (workload) {
                case HISTORY -> {
                    return requireAll(connection.replay(Dataset.HISTORY_AGENT));
                }
                case GET -> connection.get(agent, key);
                case COMMIT -> connection.put(agent, key, value);
                case TRANSACTION -> putBoth(value);
            }
            return 1;
        }

        private static long requireAll(long events) {
            if (events != Dataset.EVENTS) {
                throw new IllegalStateException("a history of " + events + " events, not of " + Dataset.EVENTS);
            }
            return events;
        }

        /** Each caller owns its two keys, so the version is always that of its own last write. */
        private void putBoth(String value) throws Exception {
            long last = version;
            version = 0;
            try {
                version = connection.putBoth(name + generation, last, value);
            } finally {
                if (version == 0) {
                    // The failed call has an unknown outcome, so switch to new keys.
                    generation++;
                }
            }
        }

        @Override
        public void close() {
            connection.close();
        }
    }
}
