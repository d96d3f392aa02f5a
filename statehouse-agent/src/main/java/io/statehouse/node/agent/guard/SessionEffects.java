package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.RunLifecycleContract.RunFence;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the other effects of a session that keep a call from claiming a new one. */
final class SessionEffects {
    /** The most pauses that one decision marks as displaced. */
    private static final int MARKED_MAX = 32;

    private final SessionChange change;
    private final BeginGuard request;
    private final Set<String> displaced;
    private @Nullable List<UndeliveredClaims.Claim> undelivered;

    SessionEffects(SessionChange change, BeginGuard request) {
        this.change = change;
        this.request = request;
        this.displaced = new LinkedHashSet<>(Defaults.orEmpty(request.displaced()));
    }

    /** Returns the session's claims of the request's tool whose results no model has received. */
    List<UndeliveredClaims.Claim> undelivered() {
        if (undelivered == null) {
            undelivered = new UndeliveredClaims(change).of(request.tool());
        }
        return undelivered;
    }

    /** Returns whether the call's latest plan was replaced. A call that was planned again is back on the run's path. */
    boolean isDisplaced(GuardedCall call) {
        return displaced.contains(call.step());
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
    ToolRecord unresolvedBesides(GuardedCall call, String ledgerKey) {
        ToolRecord orphaned = null;
        for (UndeliveredClaims.Claim claim : undelivered()) {
            ToolRecord record = claim.record();
            GuardedCall other = GuardedCall.find(change, claim.step());
            if (record.isSettled()
                    || ToolCallKey.recordName(record.key()).equals(ToolCallKey.recordName(ledgerKey))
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

    /** Returns the reason to ask a person if the attempt has skipped an earlier effect of its run, or else null. */
    @Nullable
    String skippedEffect(GuardedCall call) {
        return leftBehind(call)
                .filter(this::mayHaveEffect)
                .findFirst()
                .map(skipped -> "The run was resumed and did not repeat an earlier call that has or may have had its"
                        + " effect (" + skipped.ledgerKey() + "). Check that this call does not duplicate it.")
                .orElse(null);
    }

    /** Marks the pauses of the calls that the attempt has left behind, so that its release removes them. */
    void markPausesLeftBehind(GuardedCall call) {
        leftBehind(call)
                .filter(other -> !other.isClosed())
                .limit(MARKED_MAX)
                .forEach(other -> Pauses.markDisplaced(change, other.pauseId()));
    }

    private Stream<GuardedCall> leftBehind(GuardedCall call) {
        RunFence attempt = request.call().run();
        return displaced.stream()
                .map(step -> GuardedCall.find(change, step))
                .filter(Objects::nonNull)
                .filter(other -> !other.firstStep().equals(call.firstStep()))
                .filter(other ->
                        other.run().equals(attempt.id()) && isDisplaced(other) && !other.wasReachedBy(attempt));
    }

    private boolean mayHaveEffect(GuardedCall call) {
        String key = call.ledgerKey();
        if (key == null || !call.mayHaveEffect()) {
            return false;
        }
        ToolRecord record = ToolRecord.of(change.view().find(ToolRecord.ledgerKey(change.call(), key)));
        return record == null || record.status() != ToolStatus.FAILED;
    }
}
