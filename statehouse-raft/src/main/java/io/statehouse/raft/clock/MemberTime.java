package io.statehouse.raft.clock;

import io.statehouse.raft.apply.Replica;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Combines the members' agreed clock with log time, which dates commits. */
public final class MemberTime {
    private final Replica replica;
    private final ClusterClock clock;
    private final LogTime logTime;

    public MemberTime(Clock own, Replica replica) {
        this.replica = replica;
        this.clock = new ClusterClock(own, System::nanoTime, SuspendDetector::sleptMillis);
        this.logTime = new LogTime(clock, System::nanoTime, () -> replica.query(StateMachine::logWallMillis));
    }

    public ClusterClock clock() {
        return clock;
    }

    public LogTime logTime() {
        return logTime;
    }

    /** Returns log time, or this member's own clock until it has been compared with the others. */
    public Instant now() {
        return clock.agreed().isDone() ? logTime.instant() : Instant.ofEpochMilli(clock.ownMillis());
    }

    public Duration ahead() {
        return clock.agreed().isDone() ? logTime.ahead() : Duration.ZERO;
    }

    /** Resets log time to the members' clocks, and completes with how far it was ahead. */
    public CompletableFuture<Duration> reset(Function<ResetLogTime, CompletableFuture<Reply>> propose) {
        return logTime.reset(ahead(), () -> replica.query(StateMachine::hasDeadlinesToRenew), propose);
    }
}
