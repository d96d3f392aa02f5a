package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.RunLifecycleContract.RunFence;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the other effects of a session that keep a call from claiming a new one. */
final class SessionEffects {
    /** The most pauses that one decision marks as displaced. */
    private static final int MARKED_MAX = 32;

    private final SessionChange change;
    private final BeginGuard request;
    private final EarlierCalls earlier;
    private @Nullable List<UndeliveredClaims.Claim> undelivered;

    SessionEffects(SessionChange change, BeginGuard request, StoredRun run) {
        this.change = change;
        this.request = request;
        this.earlier = new EarlierCalls(change, request, run);
    }

    /** Returns the session's claims of the request's tool whose results no model has received. */
    List<UndeliveredClaims.Claim> undelivered() {
        if (undelivered == null) {
            undelivered = new UndeliveredClaims(change).of(request.tool());
        }
        return undelivered;
    }

    EarlierCalls earlier() {
        return earlier;
    }

    /**
     * Returns the effects that the call may repeat. Without a key, these include the blocking calls that its run has found to
     * have succeeded, since neither the model nor a person has seen that.
     */
    List<GuardedCall> inQuestion(GuardedCall call) {
        List<GuardedCall> unaccounted = earlier.inQuestion(call);
        if (request.key() != null) {
            return unaccounted;
        }
        Stream<GuardedCall> found = undelivered().stream()
                .map(claim -> GuardedCall.find(change, claim.step()))
                .filter(Objects::nonNull)
                .filter(other -> other.wasReconciledBy(call.run()) && other.hasEffect())
                .filter(other -> !other.is(call) && unaccounted.stream().noneMatch(other::is));
        return Stream.concat(unaccounted.stream(), found).toList();
    }

    /** Returns the undelivered call of the request's tool that made a record's latest claim, or null. */
    @Nullable
    GuardedCall claimantOf(ToolRecord record) {
        return undelivered().stream()
                .map(claim -> GuardedCall.find(change, claim.step()))
                .filter(call -> call != null && call.hasClaimed(record))
                .findFirst()
                .orElse(null);
    }

    /** Returns the run whose current attempt made the call's claim, or null if that attempt is over. */
    @Nullable
    StoredRun liveClaimant(GuardedCall call) {
        StoredRun run =
                StoredRun.find(change.view(), change.keys(), call.claimant().id());
        return run != null && run.isOwnedBy(call.claimant().invocation()) ? run : null;
    }

    /**
     * Returns another claim of the tool whose outcome is unknown, or else one that still runs although its attempt is over.
     * Calls of the same response were planned without each other's results, and so do not count.
     */
    @Nullable
    ToolRecord unresolvedBesides(GuardedCall call, String ledgerKey, boolean ignoresOwnRun) {
        ToolRecord orphaned = null;
        for (UndeliveredClaims.Claim claim : undelivered()) {
            ToolRecord record = claim.record();
            GuardedCall other = GuardedCall.find(change, claim.step());
            if (record.isSettled()
                    || ToolCallKey.recordName(record.key()).equals(ToolCallKey.recordName(ledgerKey))
                    || (other != null && ignoresOwnRun && other.run().equals(call.run()))
                    || (other != null && call.plan() != null && call.plan().equals(other.claimPlan()))) {
                continue;
            }
            if (record.status() == ToolStatus.AMBIGUOUS) {
                return record;
            }
            if (other != null && liveClaimant(other) == null) {
                orphaned = record;
            }
        }
        return orphaned;
    }

    /** Marks the pauses of the calls that the attempt has left behind, so that its release removes them. */
    void markPausesLeftBehind(GuardedCall call, StoredRun run) {
        if (run.attempt() == 1) {
            return;
        }
        RunFence attempt = request.call().run();
        Pauses.of(change.call(), change.view(), change.sessionId()).stream()
                .filter(open -> attempt.id().equals(open.run()) && !open.isDisplaced())
                .map(open -> GuardedCall.find(change, open.pause().id()))
                .filter(Objects::nonNull)
                .filter(other -> !other.is(call) && !other.wasReachedBy(attempt))
                // A guarded function has no plan, and its step changes with its arguments and its caller. Its key
                // stays.
                .filter(other -> other.hasKeyOf(call) || earlier.leftBehind().anyMatch(other::is))
                .limit(MARKED_MAX)
                .forEach(other -> Pauses.markDisplaced(change, other.pauseId()));
    }
}
