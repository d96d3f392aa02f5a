package io.statehouse.raft.propose;

import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.command.StorePart;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command that waits for its reply.
 *
 * @param caller whose turn it is taken in; empty = this member's own
 * @param bytes no less than the size of the command in a log entry; the caps on batches and on the queue count it
 * @param arrivedNanos when it came, by {@link System#nanoTime}
 * @param isCompletedInline whether the thread that applies it may complete the reply
 */
public record PendingCommand(
        String caller,
        Command command,
        int bytes,
        CompletableFuture<Reply> reply,
        long arrivedNanos,
        boolean isCompletedInline) {
    /** One that comes now. */
    PendingCommand(String caller, Command command, int bytes, CompletableFuture<Reply> reply) {
        this(caller, command, bytes, reply, System.nanoTime(), false);
    }

    /** The same for a caller whose work on the reply is short and asks nothing of the log. */
    public PendingCommand completedInline() {
        return new PendingCommand(caller, command, bytes, reply, arrivedNanos, true);
    }

    /** Gives each caller of a batch its own reply. */
    public static void complete(List<PendingCommand> batch, List<Reply> replies) {
        if (batch.size() != replies.size()) {
            throw new IllegalStateException(batch.size() + " commands have " + replies.size() + " replies");
        }
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).reply().complete(replies.get(i));
        }
    }

    /** Whether it is large and no caller waits for it alone. */
    boolean isPart() {
        return command instanceof StorePart;
    }

    public static PendingCommand of(String caller, Command command) {
        long bytes = Sizes.PART + Sizes.of(command.txnId().value()) + command.bytes();
        return new PendingCommand(caller, command, (int) Math.min(bytes, Integer.MAX_VALUE), new CompletableFuture<>());
    }
}
