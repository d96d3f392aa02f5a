package io.statehouse.cluster.simulation;

import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.RandomLog;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.state.Applied;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Random commands of every kind, mixed with a leader's upkeep. */
final class RandomWorkload implements Workload {
    private static final int STEPS = 160;
    private static final int COMMANDS_MAX = 5;

    private final Random random;
    private final boolean hasHorizon;
    private final RandomLog source;

    RandomWorkload(Random random, boolean hasHorizon) {
        this.random = random;
        this.hasHorizon = hasHorizon;
        this.source = (hasHorizon ? new RandomLog(random).withHorizon() : new RandomLog(random)).withErasures();
    }

    @Override
    public Limits limits() {
        return RandomLog.LIMITS;
    }

    @Override
    public boolean hasHorizon() {
        return hasHorizon;
    }

    @Override
    public boolean isDone(int steps) {
        return steps >= STEPS;
    }

    @Override
    public LoggedBatch next(long index, Applied applied, Supplier<StateMachine> leader) {
        if (random.nextInt(3) > 0) {
            return source.batch(1 + random.nextInt(COMMANDS_MAX));
        }
        List<Command> commands = Upkeep.commands(index, applied, source.json());
        return new LoggedBatch(source.stamp(), 1, index, commands);
    }

    @Override
    public List<TxnId> ids() {
        return source.ids();
    }
}
