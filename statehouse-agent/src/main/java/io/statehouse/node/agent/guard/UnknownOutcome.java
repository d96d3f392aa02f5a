package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.GuardFinding;
import io.statehouse.proto.agent.GuardContract.GuardPauseKind;
import io.statehouse.proto.agent.GuardContract.RefusalStatus;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides a call whose ledger record is ambiguous: asks for a reconciliation, applies its finding, or pauses. */
final class UnknownOutcome {
    /** Marks a claim whose tool returned an error result. */
    static final String ERROR_RESULT = "error_result";

    private final SessionChange change;
    private final BeginGuard request;
    private final StepEvents events;
    private final LedgerSlot slot;
    private final ToolRecord record;

    UnknownOutcome(BeginGuard request, StepEvents events, LedgerSlot slot) {
        this.change = events.change();
        this.request = request;
        this.events = events;
        this.slot = slot;
        this.record = Objects.requireNonNull(slot.record());
    }

    /** Returns the error of a record as a person should read it. */
    static String error(ToolRecord record) {
        String error = record.error();
        return error.startsWith(ToolRecord.UNKNOWN_PREFIX)
                ? error.substring(ToolRecord.UNKNOWN_PREFIX.length())
                : error;
    }

    /** Returns the verdict, or null if the request's finding has settled the record. */
    @Nullable
    Verdict decide() {
        if (!request.policy().canReconcile()) {
            return giveUp();
        }
        GuardFinding finding = request.finding();
        if (finding == null || finding.claim() != record.token() || Defaults.isTrue(request.checkOnly())) {
            return reconcile();
        }
        return switch (finding.outcome()) {
            case UNKNOWN -> giveUp();
            case NOT_DONE -> notDone(finding);
            case SUCCEEDED -> {
                slot.reconcile(ToolStatus.SUCCEEDED, finding.output(), null);
                yield null;
            }
        };
    }

    /** The log's time never exceeds the time of the request, so a finding cannot seem later than it is. */
    private Verdict reconcile() {
        return new Verdict.Reconcile(slot.key(), record.token(), change.view().wallMillis(), record.idempotencyKey());
    }

    /** A request that was in flight may take effect late, so an early finding is asked for again. */
    private @Nullable Verdict notDone(GuardFinding finding) {
        long settledMillis = record.ambiguousSinceMillis(change.call(), change.view())
                + request.policy().settleAfterMs();
        if (finding.askedAtMs() >= settledMillis) {
            slot.reconcile(ToolStatus.FAILED, null, "reconciled: the effect did not happen");
            return null;
        }
        if (change.view().wallMillis() >= settledMillis) {
            return reconcile();
        }
        // The expiry of this key is a commit, which advances the log's time even in an idle cluster.
        Key timer = change.keys().agent().key(LayerKeys.CALL + "settling/" + ToolCallKey.recordName(slot.key()));
        if (!Keys.hasValue(change.view(), timer)) {
            change.write(
                    new KeyOperation.Put(timer, DocumentBuilder.empty().toJson(), new Lifetime.Until(settledMillis)));
        }
        return new Verdict.Wait(slot.key(), timer);
    }

    /** An error result may mean "not your order", which must not leave the rightful caller's session paused. */
    private Verdict giveUp() {
        DocumentBuilder guard = record.guard();
        if (guard != null && guard.flag(ERROR_RESULT) && !change.sessionId().equals(record.session())) {
            return new Verdict.Refuse(
                    slot.key(),
                    RefusalStatus.ERROR,
                    "Not executed: an earlier attempt at this action returned an error, and may have taken effect.");
        }
        events.outcomeUnknown(Long.toString(record.attempt()), slot.key(), error(record));
        return new Verdict.Pause(slot.key(), GuardPauseKind.OUTCOME_UNKNOWN, slot.key());
    }
}
