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
 * Makes sure, before a commit is proposed, that the parts of its large values are JSON together. Only the leader does it: it has every part that was
 * acknowledged. It reads a part at a time.
 */
final class LargeValueCheck {
    private static final Duration IDLE_MAX = Duration.ofSeconds(10);

    /**
     * One at a time in this process, and in the place of no other call: the largest transaction takes a second or two, and a request
     * for it is small. So callers take turns.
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

    /** Completes when all is well; what is wrong fails the future. */
    CompletableFuture<Void> passed(CallContext caller, CommitTransaction transaction) {
        Leadership known = log.leadership();
        if (known.role() != ClusterView.Role.LEADER) {
            return CompletableFuture.failedFuture(new LogException.NotLeader(known.leader()));
        }
        Executor turns = CHECKS.of(caller.authority().account());
        // A new leader may not have applied yet what was acknowledged before, the commit itself among it.
        return CompletableFuture.supplyAsync(() -> firstLacking(caller, transaction), turns)
                .thenCompose(lacking -> lacking.isEmpty()
                        ? CompletableFuture.completedFuture(lacking)
                        : log.awaitReadable().thenApplyAsync(readable -> firstLacking(caller, transaction), turns))
                .thenAccept(lacking -> lacking.ifPresent(key -> {
                    throw Refusals.of(transaction.txnId(), new Reply.PartsMissing(key));
                }));
    }

    /** The first key whose value lacks a part. Of an id that has its answer nothing is looked at: its parts may be gone. */
    private Optional<Key> firstLacking(CallContext caller, CommitTransaction transaction) {
        boolean hasResponded = log.query(machine -> machine.fate(transaction.txnId()) != null);
        for (KeyOperation operation : transaction.operations()) {
            LargeValue value = operation.largeValue();
            if (!hasResponded && value != null && !isWhole(caller, operation.key(), value)) {
                return Optional.of(operation.key());
            }
        }
        return Optional.empty();
    }

    /** Whether all parts are here; then they are JSON. */
    private boolean isWhole(CallContext caller, Key key, LargeValue value) {
        Text text = new Text(caller, key.agent().namespace(), value);
        try {
            JsonCheck.require(text::next, guard.jsonDepthMax());
        } catch (JsonSyntaxException e) {
            if (!text.isLacking) {
                throw Refusals.invalid("parts", "not JSON: " + e.getMessage());
            }
        }
        if (!text.isLacking && text.bytes != value.bytes()) {
            throw Refusals.invalid("parts", "they total " + text.bytes + " bytes, not " + value.bytes());
        }
        return !text.isLacking;
    }

    /** What the parts are one after another; it ends before one that is not here. */
    private final class Text {
        private final CallContext caller;
        private final String namespace;
        private final Iterator<PartId> parts;
        private long bytes;
        private boolean isLacking;

        Text(CallContext caller, String namespace, LargeValue value) {
            this.caller = caller;
            this.namespace = namespace;
            this.parts = value.parts().iterator();
        }

        byte @Nullable [] next() {
            if (isLacking || !parts.hasNext()) {
                return null;
            }
            caller.requireWaiting();
            PartId part = parts.next();
            byte[] content = log.query(machine -> Optional.ofNullable(machine.part(namespace, part)))
                    .orElse(null);
            if (content == null) {
                isLacking = true;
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
