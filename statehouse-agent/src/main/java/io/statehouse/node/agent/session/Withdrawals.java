package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.KeyChange;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Withdraws approvals that no call will use.
 *
 * <p>It removes the key that makes an approval pending or usable, on the condition that it exists. A withdrawal therefore
 * excludes a concurrent decision or use, and needs only the writer role.
 */
public final class Withdrawals {
    /** The status of the {@code approval_decided} event. */
    public static final String STATUS = "withdrawn";

    /** The reason for an approval whose business key has been executed. */
    public static final String EXECUTED = "the action was already executed";

    private static final int GRANT_RACES_MAX = 8;

    private final String timeline;

    /** Creates the withdrawals of one method call. Blocks, so it must not be called inside a decision. */
    public Withdrawals(MethodCall call) {
        this.timeline = call.timelineName();
    }

    /** Repeats a commit that failed because a grant ended after it was read, which is reported as FENCED, not as a conflict. */
    public static <T> T retryingLostGrants(Supplier<T> commit) {
        for (int races = 1; ; races++) {
            try {
                return commit.get();
            } catch (ServiceException e) {
                if (e.kind() != ErrorKind.FENCED || !e.details().containsKey("approval") || races == GRANT_RACES_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Returns the name of the timeline on which the method was called. */
    public String timeline() {
        return timeline;
    }

    /** Returns whether {@link #withdraw} would change the approval. A timeline cannot withdraw the approvals of others. */
    public boolean canWithdraw(StoredApproval approval) {
        String requestedOn = DocumentBuilder.of(approval.request().document()).text("timeline");
        return approval.isUnused() && (timeline.equals(CreateTimeline.MAIN) || timeline.equals(requestedOn));
    }

    /** Withdraws an approval if it is unused, and returns whether it did. */
    public boolean withdraw(SessionChange change, StoredApproval approval, String reason) {
        if (!canWithdraw(approval)) {
            return false;
        }
        List<KeyOperation> writes = writes(change.call().namespace(), approval, reason);
        change.require(new CommitCondition.Exists(writes.getFirst().key()));
        writes.forEach(change::write);
        return true;
    }

    /** Returns the writes that withdraw the unused approval of a pause and record its event, in a store that has no other writer. */
    public static List<KeyOperation> offline(
            Keyspace call, StateView view, Pauses.Open open, StoredApproval approval, String reason) {
        List<KeyOperation> writes = new ArrayList<>(writes(call.namespace(), approval, reason));
        writes.addAll(event(call, view, open, approval, reason));
        return writes;
    }

    /** Returns the pause of the call that waits for an approval, if there is one. */
    public static Optional<Pauses.Open> pauseOf(Keyspace call, StateView view, StoredApproval approval) {
        String session = DocumentBuilder.of(approval.request().document()).text("session");
        List<Pauses.Open> pauses = session.isEmpty() ? List.of() : Pauses.of(call, view, session);
        return pauses.stream()
                .filter(open -> approval.id().equals(open.approval()))
                .findFirst();
    }

    /** Records the event of a withdrawal in a session to which the commit writes nothing else, unless it needs a lease. */
    public static void reportToOther(KeyChange change, Pauses.Open open, StoredApproval approval, String reason) {
        EventKeys keys = EventKeys.of(change.call(), open.sessionId());
        List<KeyOperation> writes = event(change.call(), change.view(), open, approval, reason);
        if (!writes.isEmpty() && !Keys.hasValue(change.view(), keys.guarded())) {
            change.watch(keys.session());
            change.require(new CommitCondition.Absent(keys.guarded()));
            change.require(new CommitCondition.Absent(writes.getFirst().key()));
            writes.forEach(change::write);
        }
    }

    /** Returns the writes of the event, beginning with its marker; none if the session has it or is gone. */
    private static List<KeyOperation> event(
            Keyspace call, StateView view, Pauses.Open open, StoredApproval approval, String reason) {
        EventKeys keys = EventKeys.of(call, open.sessionId());
        ToolStep step = ToolStep.of(view, keys, open, approval.action());
        String suffix = step.decisionSuffix(view, keys, approval.id(), STATUS);
        Key marker = keys.marker(step.key(suffix));
        List<KeyOperation> writes = new ArrayList<>();
        if (Keys.hasValue(view, keys.session()) && !Keys.hasValue(view, marker)) {
            NewEvent event = step.decision(suffix, approval.id(), STATUS, "", reason);
            writes.add(new KeyOperation.Put(marker, Recording.MARKER));
            writes.addAll(event.companions(keys, null));
            writes.add(new KeyOperation.Append(keys.events(), event.toDoc().toJson()));
        }
        return writes;
    }

    /** Returns the writes that withdraw an unused approval. The first deletes the key that makes it pending or usable. */
    public static List<KeyOperation> writes(String namespace, StoredApproval approval, String reason) {
        Key alive = approval.status() == StoredApproval.Status.PENDING
                ? StoredApproval.openKey(namespace, approval.id())
                : StoredApproval.grantKey(namespace, approval.id(), approval.digest());
        return List.of(
                new KeyOperation.Delete(alive),
                new KeyOperation.Put(
                        StoredApproval.withdrawalKey(namespace, approval.id()),
                        DocumentBuilder.empty().with("reason", reason).toJson()));
    }

    /** Like {@link #withdraw}, and records the withdrawal as an event of the tool call. */
    public void withdraw(StepEvents events, StoredApproval approval, String reason) {
        if (withdraw(events.change(), approval, reason)) {
            events.approvalDecided(approval.id(), STATUS, "", reason);
        } else {
            reportExecuted(events, approval);
        }
    }

    /** Records the event of a withdrawal by another call, unless the commit of that call has. */
    public static void reportExecuted(StepEvents events, StoredApproval approval) {
        StoredApproval.Written withdrawal = approval.withdrawal();
        if (withdrawal != null
                && DocumentBuilder.of(withdrawal.document()).text("reason").equals(EXECUTED)
                && events.lacksDecision(approval.id(), STATUS)) {
            events.approvalDecided(approval.id(), STATUS, "", EXECUTED);
        }
    }
}
