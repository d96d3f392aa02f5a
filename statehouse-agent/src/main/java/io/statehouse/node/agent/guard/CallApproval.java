package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.approval.ApprovalRequests;
import io.statehouse.node.agent.approval.ApprovedAction;
import io.statehouse.node.agent.approval.RefusedKeys;
import io.statehouse.node.agent.limit.CallLimits;
import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StepEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.GuardPauseKind;
import io.statehouse.proto.agent.GuardContract.RefusalStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Requests, reports and consumes the approval of one guarded call.
 *
 * <p>A call that has had an approval always needs one, even if a deployment has relaxed its guard since.
 */
final class CallApproval {
    /** The most approvals that one call requests. */
    private static final int APPROVALS_MAX = 1_000;

    private static final String KEY_REFUSED = "An earlier request with the same key was refused.";

    private final SessionChange change;
    private final BeginGuard request;
    private final GuardedCall call;
    private final StepEvents events;
    private final Withdrawals withdrawals;

    /** The call's latest stored approval, or null if it has none. */
    private final @Nullable StoredApproval stored;

    /** The id of the approval that is pending or usable after this decision, or null. */
    private @Nullable String unused;

    CallApproval(BeginGuard request, GuardedCall call, StepEvents events, Withdrawals withdrawals) {
        this.change = events.change();
        this.request = request;
        this.call = call;
        this.events = events;
        this.withdrawals = withdrawals;
        this.stored = find(Objects.requireNonNullElse(call.approval(), call.id()));
        this.unused = stored != null && stored.isUnused() ? stored.id() : null;
    }

    private @Nullable StoredApproval find(String id) {
        return StoredApproval.find(change.view(), change.call().namespace(), id);
    }

    /** Returns whether the call has had an approval of its own. */
    boolean exists() {
        return stored != null || call.approval() != null;
    }

    /** Returns whether the call's guard demands an approval: by its own rule, or because a person has refused the key. */
    boolean isDemanded() {
        return request.policy().approval() || hasRefusedKey();
    }

    private boolean hasRefusedKey() {
        return isStrict() && RefusedKeys.isRefused(change, request);
    }

    private boolean isStrict() {
        return Defaults.isTrue(request.policy().isStrict());
    }

    @Nullable
    String unused() {
        return unused;
    }

    void withdraw(String reason) {
        if (stored != null && stored.id().equals(unused)) {
            withdrawals.withdraw(events, stored, reason);
            unused = null;
        } else if (stored != null) {
            Withdrawals.reportExecuted(events, stored);
        }
    }

    /** Returns the verdict that keeps the call from being claimed, or null if it is approved. */
    @Nullable
    Verdict check(LedgerSlot slot, StoredRun run, RepeatQuestion question, CallLimits limits) {
        if (stored == null || stored.withdrawal() != null || sameAs() != null) {
            return requestNew(slot, run, question, limits);
        }
        if (isDenied()) {
            return reject(slot, stored);
        }
        if (!coversArguments(stored)) {
            withdraw("the arguments of its call changed");
            return requestNew(slot, run, question, limits);
        }
        // A key may read what the arguments do not show, such as the tenant.
        if (isStrict() && RefusedKeys.isForOtherKey(stored, request)) {
            withdraw("the key of its call changed");
            return requestNew(slot, run, question, limits);
        }
        if ((request.key() == null || question.isAboutReplay()) && !question.isCoveredBy(stored)) {
            withdraw("its call may repeat another");
            return requestNew(slot, run, question, limits);
        }
        if (limits.unapproved(stored) != null) {
            withdraw("its call now exceeds a limit that it did not show");
            return requestNew(slot, run, question, limits);
        }
        // One approval covers all attempts with the same arguments, but not a claim that another call made in between.
        ToolRecord record = slot.record();
        if (stored.status() == StoredApproval.Status.USED
                && (record == null || !record.approval().equals(stored.id()))) {
            return requestNew(slot, run, question, limits);
        }
        call.setApproval(stored.id(), request.arguments().digest());
        events.approvalRequested(stored.id());
        return stored.status() == StoredApproval.Status.PENDING
                ? new Verdict.Pause(slot.key(), GuardPauseKind.APPROVAL, stored.id())
                : report(slot, stored, StoredApproval.Status.APPROVED);
    }

    /** Returns whether a person has refused the call's approval, or it has expired. */
    boolean isDenied() {
        return stored != null
                && stored.withdrawal() == null
                && sameAs() == null
                && (stored.status() == StoredApproval.Status.REFUSED
                        || stored.status() == StoredApproval.Status.EXPIRED);
    }

    /** Returns the ledger key of the earlier effect that a person has found this call to be, or null. */
    @Nullable
    String sameAs() {
        return stored == null ? null : decision(stored).optionalText(ApprovalRequests.SAME_AS);
    }

    /** Records that answer. Returns a verdict if the client must mask its reason first. */
    @Nullable
    Verdict reportSameAs(LedgerSlot slot) {
        return stored == null || sameAs() == null ? null : report(slot, stored, stored.status());
    }

    /** Uses the approval in the commit of the claim, unless an earlier claim has. */
    void consume() {
        if (stored != null && stored.status() == StoredApproval.Status.APPROVED) {
            Key grant = StoredApproval.grantKey(change.call().namespace(), stored.id(), stored.digest());
            change.require(new CommitCondition.Exists(grant));
            change.write(new KeyOperation.Delete(grant));
            unused = null;
        }
    }

    /** An approval that a client without runs requested shows the real digest only if its mask changed the arguments. */
    private boolean coversArguments(StoredApproval approval) {
        String digest = request.arguments().digest();
        if (call.approval() != null) {
            return call.approvedDigest().equals(digest)
                    || (request.released() != null
                            && call.approvedDigest().equals(request.released().digest()));
        }
        DocumentBuilder shown =
                DocumentBuilder.of(approval.request().document()).object("arguments");
        return approval.digest().equals(action().digest())
                || (approval.action().equals(request.tool())
                        && shown.text("@digest").equals(digest));
    }

    private ApprovedAction action() {
        return ApprovedAction.of(
                request.tool(), ContractCodec.node(request.arguments().input()));
    }

    private Verdict requestNew(LedgerSlot slot, StoredRun run, RepeatQuestion question, CallLimits limits) {
        String id = freeId();
        var origin = new ApprovalRequests.Origin(
                change.call().caller().authority(), request.call().agent(), withdrawals.timeline(), change.sessionId());
        DocumentBuilder document = ApprovalRequests.inRun(
                ApprovalRequests.document(
                        id,
                        action(),
                        origin,
                        !question.isNeeded() && hasRefusedKey() ? KEY_REFUSED : question.reason(),
                        request.policy().approvalTtlMs()),
                run,
                Objects.requireNonNullElse(request.labels(), Map.of()));
        ApprovalRequests.writes(change.call(), RefusedKeys.addTo(limits.addTo(question.addTo(document)), request))
                .forEach(change::write);
        change.require(ApprovalRequests.isNew(change.call(), document));
        call.setApproval(id, request.arguments().digest());
        events.approvalRequested(id);
        unused = id;
        return new Verdict.Pause(slot.key(), GuardPauseKind.APPROVAL, id);
    }

    private String freeId() {
        for (int number = 1; number <= APPROVALS_MAX; number++) {
            String id = number == 1 ? call.id() : call.id() + "~" + number;
            if (find(id) == null) {
                return id;
            }
        }
        throw Refusals.limitExceeded("approvalsPerCallMax", APPROVALS_MAX, APPROVALS_MAX + 1L);
    }

    private Verdict reject(LedgerSlot slot, StoredApproval approval) {
        Verdict revise = report(slot, approval, approval.status());
        if (revise != null) {
            return revise;
        }
        if (approval.status() == StoredApproval.Status.REFUSED) {
            RefusedKeys.markLate(change, approval, request);
        }
        String reason = maskedReason(approval);
        String text = "Not executed: the approval was " + approval.status().word() + "."
                + (reason.isEmpty() ? "" : " Reason: " + reason);
        return new Verdict.Refuse(slot.key(), RefusalStatus.REJECTED, text);
    }

    /** Records a decision. Only the client has the mask, so it is asked to mask the decision's reason first. */
    private @Nullable Verdict report(LedgerSlot slot, StoredApproval approval, StoredApproval.Status status) {
        if (status == StoredApproval.Status.APPROVED && !events.lacksDecision(approval.id(), status.word())) {
            return null;
        }
        String reason = decision(approval).text("reason");
        if (!reason.isEmpty() && request.reason() == null) {
            return new Verdict.Revise(slot.key(), null, reason);
        }
        events.approvalDecided(approval.id(), status.word(), decision(approval).text("by"), maskedReason(approval));
        return null;
    }

    private String maskedReason(StoredApproval approval) {
        return decision(approval).text("reason").isEmpty() ? "" : Objects.requireNonNullElse(request.reason(), "");
    }

    private static DocumentBuilder decision(StoredApproval approval) {
        StoredApproval.Written decision = approval.decision();
        return decision == null ? DocumentBuilder.empty() : DocumentBuilder.of(decision.document());
    }
}
