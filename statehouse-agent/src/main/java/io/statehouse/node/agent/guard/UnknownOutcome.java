package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.GuardPauseKind;
import io.statehouse.proto.agent.GuardContract.RefusalStatus;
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
        long settleAfter = request.policy().settleAfterMs();
        return new Reconciliation(change, request, slot.key(), slot, null, settleAfter).decide(this::giveUp);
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
        return pause();
    }

    /** Leaves the outcome to a person. */
    Verdict pause() {
        events.outcomeUnknown(Long.toString(record.attempt()), slot.key(), error(record));
        return new Verdict.Pause(slot.key(), GuardPauseKind.OUTCOME_UNKNOWN, slot.key());
    }
}
