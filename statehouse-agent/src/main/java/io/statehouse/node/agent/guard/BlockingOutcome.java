package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.run.RunOrigin;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.BlockingCall;
import io.statehouse.proto.agent.GuardContract.GuardPauseKind;
import org.jspecify.annotations.Nullable;

/** Decides a call that another call's unknown outcome blocks: has the caller reconcile that outcome, or pauses. */
final class BlockingOutcome {
    /** The digits of a record's name that distinguish the events of a call that waits for several others. */
    private static final int NAME_DIGITS = 8;

    private final SessionChange change;
    private final BeginGuard request;
    private final StepEvents events;
    private final StoredRun run;
    private final String key;

    /** @param key the ledger key of the blocked call */
    BlockingOutcome(BeginGuard request, StepEvents events, StoredRun run, String key) {
        this.change = events.change();
        this.request = request;
        this.events = events;
        this.run = run;
        this.key = key;
    }

    /** @param claimant the session's call of the same tool that claimed the ambiguous record, or null if there is none */
    Verdict decide(ToolRecord record, @Nullable GuardedCall claimant) {
        ClaimedInput input = claimant != null && mayReconcile(record, claimant) ? claimant.claimedInput() : null;
        BlockingCall blocking = input == null ? null : input.describe(record);
        if (claimant == null || input == null || blocking == null) {
            return pause(record);
        }
        long settleAfter = Math.max(input.settleAfterMillis(), request.policy().settleAfterMs());
        Verdict verdict = new Reconciliation(change, request, key, LedgerSlot.of(change, record), blocking, settleAfter)
                .decide(() -> pause(record));
        if (verdict != null) {
            return verdict;
        }
        claimant.markReconciledBy(run.id());
        // A decision does not read its own writes. The heartbeat is gone, so the next round follows at once.
        return new Verdict.Wait(key, ToolRecord.heartbeatKey(change.call(), record.key()));
    }

    /** A {@code reconcile} function may select an account by its run, and would miss a payment that was made from another. */
    private boolean mayReconcile(ToolRecord record, GuardedCall claimant) {
        StoredRun other =
                StoredRun.find(change.view(), change.keys(), claimant.claimant().id());
        return request.arguments().types() != null
                && !isForOtherAccount(claimant)
                && !record.isErased()
                && !FunctionIds.isRival(record.guard(), request)
                && CallOwner.of(request.call().agent(), run.user()).maySee(record, change)
                && other != null
                && RunOrigin.of(change, other).equals(RunOrigin.of(change, run));
    }

    /** Within one run, another key for equal arguments shows that the function reads something else, such as a tenant. */
    private boolean isForOtherAccount(GuardedCall claimant) {
        return Defaults.isTrue(request.policy().isStrict())
                && claimant.run().equals(run.id())
                && claimant.hasOtherKeyThan(request)
                && claimant.arguments().given().equals(request.arguments().given());
    }

    private Verdict pause(ToolRecord record) {
        String occurrence = ToolCallKey.recordName(record.key()).substring(0, NAME_DIGITS) + "-" + record.token();
        events.outcomeUnknown(occurrence, record.key(), UnknownOutcome.error(record));
        return new Verdict.Pause(key, GuardPauseKind.OUTCOME_UNKNOWN, record.key());
    }
}
