package io.statehouse.raft.propose;

import io.statehouse.raft.LogException;
import io.statehouse.statemachine.command.Reply;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** A log entry submitted to Ratis, with the callers that wait for its replies. The first result completes it. */
public final class BatchInFlight {
    /** The largest batch that is completed on the apply thread, where each callback delays the next entry. */
    private static final int INLINE_MAX = 4;

    private final List<PendingCommand> commands;
    private final CommitTimes times;
    private final Runnable afterwards;
    private final AtomicBoolean hasResponded = new AtomicBoolean();
    private volatile boolean mayBeInLog;

    /** Creates a batch that runs {@code afterwards} once its replies have been completed. */
    BatchInFlight(List<PendingCommand> commands, CommitTimes times, Runnable afterwards) {
        this.commands = commands;
        this.times = times;
        this.afterwards = afterwards;
    }

    CommitTimes times() {
        return times;
    }

    /** Returns whether all of its commands may be appended in a term. */
    public boolean allows(long term) {
        for (PendingCommand command : commands) {
            if (command.term() != PendingCommand.ANY_TERM && command.term() != term) {
                return false;
            }
        }
        return true;
    }

    /** Records that the entry may be applied from now on, even if its callers see a failure. */
    public void enterLog() {
        mayBeInLog = true;
    }

    boolean mayBeInLog() {
        return mayBeInLog;
    }

    /** Returns whether the apply thread may complete the replies: the callers are few and only relay their commits. */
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
