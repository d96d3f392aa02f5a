package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.statemachine.CommitTs;
import java.util.List;
import java.util.Map;

/**
 * A kind of traffic, designed so that a checker can detect violations of a guarantee.
 *
 * <p>An instance serves one run. It holds the state that its processes share, and is thread-safe; per-process state is
 * in an {@link Actor}. Keep the order of random draws unchanged, because runs are identified by their seeds.
 */
public abstract class Workload {
    final Load load;
    final int processes;
    private final String checker;

    /**
     * @param load the workload under which its calls are recorded
     * @param checker the name of the checker that must reach a verdict on it
     * @param processes the number of processes
     */
    Workload(Load load, String checker, int processes) {
        this.load = load;
        this.checker = checker;
        this.processes = processes;
    }

    public String checker() {
        return checker;
    }

    /** Returns the settings that the checkers need in addition to the calls. */
    public Map<String, String> settings() {
        return Map.of();
    }

    /** Runs once before any process starts. */
    void prepare(Desk desk) {}

    /** Creates the actor for a process that is about to start. */
    abstract Actor hire(Desk desk);

    /** Runs once, on the first process, after all have stopped. */
    void conclude(Desk desk) {}

    /** Returns the reads and scans to send to every node after the traffic stops. */
    public List<Request.Question> lastQuestions() {
        return List.of();
    }

    /** The state and behavior of one process. Used by one thread at a time. */
    interface Actor {
        /** Makes a few calls, one after another. */
        void act();

        /** Ends its watches, given that {@code last} is the final commit. */
        default void finish(CommitTs last) {}
    }
}
