package io.statehouse.raft.propose;

import io.statehouse.raft.LogException;
import io.statehouse.statemachine.command.Reply;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** One log entry that was handed to Ratis, with the callers that wait for its replies; answered once, by the first result. */
public final class BatchInFlight {
    /** Each caller's work on its reply keeps the next entry waiting. */
    private static final int INLINE_MAX = 4;

    private final List<PendingCommand> commands;
    private final CommitTimes times;
    private final Runnable afterwards;
    private final AtomicBoolean hasResponded = new AtomicBoolean();
    private volatile boolean mayBeInLog;

    /** Runs the given act after its callers have been answered. */
    BatchInFlight(List<PendingCommand> commands, CommitTimes times, Runnable afterwards) {
        this.commands = commands;
        this.times = times;
        this.afterwards = afterwards;
    }

    CommitTimes times() {
        return times;
    }

    /** From now on the entry may be applied, whatever its caller hears. */
    public void enterLog() {
        mayBeInLog = true;
    }

    boolean mayBeInLog() {
        return mayBeInLog;
    }

    /** Whether the thread that applied the entry may answer: the callers are few and do nothing but tell of their commits. */
    boolean isCompletedInline(List<Reply> replies) {
        return commands.size() <= INLINE_MAX
                && commands.stream().allMatch(PendingCommand::isCompletedInline)
                && replies.stream().allMatch(Reply.Committed.class::isInstance);
    }

    void respond(List<Reply> replies) {
        if (hasResponded.compareAndSet(false, true)) {
            PendingCommand.complete(commands, replies);
            times.onResponse();
            afterwards.run();
        }
    }

    void fail(Supplier<LogException> reason) {
        if (hasResponded.compareAndSet(false, true)) {
            commands.forEach(command -> command.reply().completeExceptionally(reason.get()));
            afterwards.run();
        }
    }
}
