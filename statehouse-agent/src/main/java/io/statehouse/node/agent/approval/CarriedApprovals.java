package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.RestoreStates;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.node.reserved.StoredApproval.Status;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Ends, in a restored state, the approvals that were used, refused or withdrawn after the point. It never grants one. */
public final class CarriedApprovals {
    private static final String GONE = "it was no longer usable after the point to which the store was restored";

    private final RestoreStates states;
    private final String namespace;

    public CarriedApprovals(RestoreStates states) {
        this.states = states;
        this.namespace = states.space().namespace();
    }

    /** Repeats the uses and the refusals, and returns the number of refusals. */
    public int carryDecisions() {
        int refusals = 0;
        for (StoredApproval approval : unused()) {
            StoredApproval later = later(approval);
            if (later != null && isDecidedAndOver(later)) {
                states.commit(ending(later));
                refusals += later.status() == Status.REFUSED ? 1 : 0;
            }
        }
        return refusals + carryLostRequests();
    }

    /** Withdraws the approvals that are still unused although they ended early in the later state, and returns their number. */
    public int carryWithdrawals() {
        int withdrawals = 0;
        for (StoredApproval approval : unused()) {
            StoredApproval later = later(approval);
            StoredApproval.Written withdrawal = later == null ? null : later.withdrawal();
            // Deletion or retention may have removed the keys that say how it ended.
            boolean isGone =
                    later == null || (!later.isUnused() && states.later().wallMillis() < approval.deadlineMillis());
            if (withdrawal != null || isGone) {
                String reason = withdrawal == null
                        ? GONE
                        : DocumentBuilder.of(withdrawal.document()).text("reason");
                states.commit(withdrawal(approval, reason));
                withdrawals++;
            }
        }
        return withdrawals;
    }

    /** Also records the event of the call that waits for the approval, if there is one. */
    private List<KeyOperation> withdrawal(StoredApproval approval, String reason) {
        StateView view = states.restored();
        return Withdrawals.pauseOf(states.space(), view, approval)
                .map(open -> Withdrawals.offline(states.space(), view, open, approval, reason))
                .orElseGet(() -> Withdrawals.writes(namespace, approval, reason));
    }

    /** Copies the approvals that were requested after the point and then used or refused, so that nobody is asked again. */
    private int carryLostRequests() {
        int[] refusals = {0};
        Key requests = StoredApproval.requestKey(namespace, "");
        Keys.forEach(states.later(), requests.agent(), requests.name(), entry -> {
            Key request = requests.agent().key(entry.name());
            StoredApproval later = Keys.hasValue(states.restored(), request)
                    ? null
                    : StoredApproval.find(
                            states.later(),
                            namespace,
                            entry.name().substring(requests.name().length()));
            if (later != null && isDecidedAndOver(later) && isErasable(later)) {
                List<KeyOperation> writes = new ArrayList<>(List.of(put(request, later.request())));
                writes.addAll(ending(later));
                states.commit(writes);
                refusals[0] += later.status() == Status.REFUSED ? 1 : 0;
            }
        });
        return refusals[0];
    }

    private boolean isErasable(StoredApproval approval) {
        DocumentBuilder request = DocumentBuilder.of(approval.request().document());
        return request.text("session").isEmpty()
                || StoredRun.exists(
                        states.space(), states.restored(), request.text("session"), request.optionalText("run"));
    }

    private static boolean isDecidedAndOver(StoredApproval approval) {
        return approval.withdrawal() == null
                && (approval.status() == Status.USED || approval.status() == Status.REFUSED);
    }

    /** The delete of a grant marks an approval as used, even if the grant never had a value. */
    private List<KeyOperation> ending(StoredApproval later) {
        StateView view = states.restored();
        StoredApproval.Written decision = Objects.requireNonNull(later.decision());
        Key decided = StoredApproval.decisionKey(namespace, later.id());
        Key open = StoredApproval.openKey(namespace, later.id());
        Key grant = StoredApproval.grantKey(namespace, later.id(), later.digest());
        List<KeyOperation> writes = new ArrayList<>();
        if (later.status() == Status.REFUSED || !Keys.hasValue(view, decided)) {
            writes.add(put(decided, decision));
        }
        if (Keys.hasValue(view, open)) {
            writes.add(new KeyOperation.Delete(open));
        }
        if (later.status() == Status.USED || Keys.hasValue(view, grant)) {
            writes.add(new KeyOperation.Delete(grant));
        }
        return writes;
    }

    private static KeyOperation put(Key key, StoredApproval.Written written) {
        return new KeyOperation.Put(key, JsonWriter.write(written.document()));
    }

    /** Returns the same approval in the later state, or null if it is gone or its id now names another request. */
    private @Nullable StoredApproval later(StoredApproval approval) {
        StoredApproval later = StoredApproval.find(states.later(), namespace, approval.id());
        return later != null && later.digest().equals(approval.digest()) ? later : null;
    }

    private List<StoredApproval> unused() {
        StateView view = states.restored();
        Set<String> ids = new TreeSet<>();
        Key open = StoredApproval.openKey(namespace, "");
        Keys.forEach(
                view,
                open.agent(),
                open.name(),
                entry -> ids.add(entry.name().substring(open.name().length())));
        var decisions = new Agent(namespace, StoredApproval.DECISIONS);
        Keys.forEach(view, decisions, ReservedKeys.GRANT, entry -> {
            String id = StoredApproval.idOfGrant(decisions.key(entry.name()));
            if (id != null) {
                ids.add(id);
            }
        });
        return ids.stream()
                .map(id -> StoredApproval.find(view, namespace, id))
                .filter(Objects::nonNull)
                .filter(StoredApproval::isUnused)
                .toList();
    }
}
