package io.statehouse.raft.cleanup;

import io.statehouse.raft.LogException;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.apply.TimedCommands;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.MemberCleanup;
import io.statehouse.statemachine.command.RecordCleanup;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the erasure receipts of a node that keeps its state in memory, and so has no disk to clean. */
public final class MemoryCleanup extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryCleanup.class);
    private static final Duration POLL = Duration.ofMillis(500);

    private final String memberId;
    private final TimedCommands.Watched member;
    private final Consumer<Command> log;

    public MemoryCleanup(String memberId, TimedCommands.Watched member, Consumer<Command> log) {
        super(memberId + "-cleanup", POLL, POLL);
        this.memberId = memberId;
        this.member = member;
        this.log = log;
    }

    /** Closes the receipts of all finished erasures. */
    public void closeReceipts() {
        CommitTs last = member.query(state -> state.erasures().lastFinished());
        if (!member.query(state -> state.cleanups().latest()).isClosed(last)) {
            var self = new MemberCleanup(memberId, last, member.query(StateMachine::logWallMillis), false, "");
            log.accept(new RecordCleanup(new CleanupProgress(last, List.of(self))));
        }
    }

    @Override
    protected void poll() {
        try {
            closeReceipts();
        } catch (LogException e) {
            LOG.debug("erasure receipts were not closed", e);
        }
    }
}
