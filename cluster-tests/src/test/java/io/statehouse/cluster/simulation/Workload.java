package io.statehouse.cluster.simulation;

import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.NaiveState;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.Applied;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Supplies the log entries of a simulation, and checks what only their author can know. */
interface Workload {
    Limits limits();

    boolean hasHorizon();

    /** Returns whether the run ends after this many steps, of which about one in five appends an entry. */
    boolean isDone(int steps);

    /**
     * Returns the entry for an index.
     *
     * @param applied the progress of the most advanced replica
     * @param leader brings the leader up to date; its state is another object after a restart or an election
     */
    LoggedBatch next(long index, Applied applied, Supplier<StateMachine> leader);

    /** Returns the transaction ids that were used. */
    List<TxnId> ids();

    /** Checks the model after it has applied the latest entry, and names what happened. */
    default void check(NaiveState model, List<Reply> replies, Consumer<String> events) {}

    default void checkEnd(StateMachine state) {}
}
