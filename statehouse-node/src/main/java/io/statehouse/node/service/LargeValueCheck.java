package io.statehouse.node.service;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Leadership;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.json.JsonCheck;
import io.statehouse.statemachine.json.JsonSyntaxException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the parts of a commit's large values form valid JSON before the commit is proposed. It runs on the
 * leader, which has every acknowledged part, and reads one part at a time.
 */
final class LargeValueCheck {
    private static final Duration IDLE_MAX = Duration.ofSeconds(10);

    /**
     * Runs checks on one dedicated thread per process, round-robin among callers, because a small request can trigger a
     * check that takes a second or two.
     */
    private static final FairExecutor CHECKS = new FairExecutor(
            new ThreadPoolExecutor(
                    0,
                    1,
                    IDLE_MAX.toMillis(),
                    TimeUnit.MILLISECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("large-values").daemon().factory()),
            1);

    private final ReplicatedLog log;
    private final LimitGuard guard;

    LargeValueCheck(ReplicatedLog log, LimitGuard guard) {
        this.log = log;
        this.guard = guard;
    }

    static boolean isNeeded(CommitTransaction transaction) {
        for (KeyOperation operation : transaction.operations()) {
            if (operation.largeValue() != null) {
                return true;
            }
        }
        return false;
    }

    /** Completes if all large values are complete and valid, and fails otherwise. */
    CompletableFuture<Void> passed(CallContext caller, CommitTransaction transaction) {
        Leadership known = log.leadership();
        if (known.role() != ClusterView.Role.LEADER) {
            return CompletableFuture.failedFuture(new LogException.NotLeader(known.leader()));
        }
        Executor turns = CHECKS.of(caller.authority().account());
        // Recheck after a read barrier: a new leader may not have applied acknowledged parts, or this commit, yet.
        return CompletableFuture.supplyAsync(() -> firstWithMissingPart(caller, transaction), turns)
                .thenCompose(lacking -> lacking.isEmpty()
                        ? CompletableFuture.completedFuture(lacking)
                        : log.awaitReadable()
                                .thenApplyAsync(readable -> firstWithMissingPart(caller, transaction), turns))
                .thenAccept(lacking -> lacking.ifPresent(key -> {
                    throw Refusals.of(transaction.txnId(), new Reply.PartsMissing(key));
                }));
    }

    /** Returns the first key with a missing part. Skips an id that already has an outcome, whose parts may be gone. */
    private Optional<Key> firstWithMissingPart(CallContext caller, CommitTransaction transaction) {
        boolean hasResponded = log.query(machine -> machine.fate(transaction.txnId()) != null);
        for (KeyOperation operation : transaction.operations()) {
            LargeValue value = operation.largeValue();
            if (!hasResponded && value != null && !isWhole(caller, operation.key(), value)) {
                return Optional.of(operation.key());
            }
        }
        return Optional.empty();
    }

    /** Returns whether all parts are present; throws if they are not valid JSON of the declared size. */
    private boolean isWhole(CallContext caller, Key key, LargeValue value) {
        Text text = new Text(caller, key.agent().namespace(), value);
        try {
            JsonCheck.require(text::next, guard.jsonDepthMax());
        } catch (JsonSyntaxException e) {
            if (!text.isMissingParts) {
                throw Refusals.invalid("parts", "not JSON: " + e.getMessage());
            }
        }
        if (!text.isMissingParts && text.bytes != value.bytes()) {
            throw Refusals.invalid("parts", "they total " + text.bytes + " bytes, not " + value.bytes());
        }
        return !text.isMissingParts;
    }

    /** Streams the parts in order, stopping at the first missing one. */
    private final class Text {
        private final CallContext caller;
        private final String namespace;
        private final Iterator<PartId> parts;
        private long bytes;
        private boolean isMissingParts;

        Text(CallContext caller, String namespace, LargeValue value) {
            this.caller = caller;
            this.namespace = namespace;
            this.parts = value.parts().iterator();
        }

        byte @Nullable [] next() {
            if (isMissingParts || !parts.hasNext()) {
                return null;
            }
            caller.requireWaiting();
            PartId part = parts.next();
            byte[] content = log.query(machine -> Optional.ofNullable(machine.part(namespace, part)))
                    .orElse(null);
            if (content == null) {
                isMissingParts = true;
                return null;
            }
            if (parts.hasNext() && content.length != Limits.DEFAULT.partBytes()) {
                throw Refusals.invalid(
                        "parts",
                        "all but the last must have " + Limits.DEFAULT.partBytes() + " bytes, and one has "
                                + content.length);
            }
            bytes += content.length;
            return content;
        }
    }
}
