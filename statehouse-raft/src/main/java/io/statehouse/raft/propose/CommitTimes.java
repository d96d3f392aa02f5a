package io.statehouse.raft.propose;

import io.statehouse.raft.LogObserver;
import java.util.List;

/**
 * Measures the stages of one batch on the member that proposes it. The methods are called sequentially in the order
 * declared, from the proposer thread, the apply thread and the thread that responds.
 */
final class CommitTimes {
    private final LogObserver observer;
    private final long batch;
    private final int commands;
    private final long queuedNanos;
    private volatile CommitStage stage;
    private volatile long submittedNanos;

    /** Starts timing when the commands are taken from the queue. */
    CommitTimes(LogObserver observer, long batch, List<PendingCommand> commands) {
        this.observer = observer;
        this.batch = batch;
        this.commands = commands.size();
        this.submittedNanos = System.nanoTime();
        this.queuedNanos = submittedNanos - commands.getFirst().arrivedNanos();
        this.stage = CommitStage.ofBatch(CommitStage.PROPOSE, batch);
    }

    /** Called just before the entry is submitted to Ratis. */
    void submitted(int bytes) {
        CommitStage proposed = stage;
        proposed.bytes = bytes;
        proposed.queued = queuedNanos;
        end(proposed);
        observer.proposed(commands, bytes, queuedNanos);
        submittedNanos = System.nanoTime();
        stage = CommitStage.ofBatch(CommitStage.REPLICATE, batch);
    }

    void applied() {
        end(stage);
        observer.replicated(System.nanoTime() - submittedNanos);
        stage = CommitStage.ofBatch(CommitStage.ANSWER, batch);
    }

    void onResponse() {
        end(stage);
    }

    private void end(CommitStage ended) {
        ended.commands = commands;
        ended.commit();
    }
}
