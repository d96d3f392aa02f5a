package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.KeyChange;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.Withdrawals;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.NamedEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Withdraws the requests for a business key once another call has executed it.
 *
 * <p>A request has an index entry under the hash of its key, which expires with it. A request is conditional on the key's ledger record,
 * so none can appear between a claim and its result.
 */
public final class KeyedRequests {

    /** Keeps the commit of a result small. The other requests are withdrawn when their runs resume. */
    private static final int WITHDRAWN_MAX = 100;

    /** Limits the events in that commit. The other runs record theirs when they resume or end. */
    private static final int REPORTED_MAX = 24;

    private KeyedRequests() {}

    /**
     * Withdraws the unused approvals of the key with this hash, and records that in the sessions that wait for them. The commit
     * must be retried after a lost grant.
     *
     * @param ownSession the session in which the commit records its own events, or null
     */
    public static void withdraw(KeyChange change, String keySha256, @Nullable String ownSession) {
        String namespace = change.call().namespace();
        Key prefix = StoredApproval.keyedPrefix(namespace, keySha256);
        // An event on another timeline would only conflict with the one that the run records on its own.
        boolean isMain = change.call().timeline().equals(TimelineId.MAIN);
        Set<String> reported = new HashSet<>();
        for (NamedEntry entry : Keys.entries(change.view(), prefix.agent(), prefix.name(), WITHDRAWN_MAX)) {
            String id = Keys.text(entry.entry());
            StoredApproval approval = id == null ? null : StoredApproval.find(change.view(), namespace, id);
            if (approval == null || !approval.isUnused()) {
                continue;
            }
            List<KeyOperation> writes = Withdrawals.writes(namespace, approval, Withdrawals.EXECUTED);
            change.require(new CommitCondition.Exists(writes.getFirst().key()));
            writes.forEach(change::write);
            Pauses.Open open = isMain && reported.size() < REPORTED_MAX
                    ? Withdrawals.pauseOf(change.call(), change.view(), approval)
                            .orElse(null)
                    : null;
            if (open != null && !open.sessionId().equals(ownSession) && reported.add(open.sessionId())) {
                Withdrawals.reportToOther(change, open, approval, Withdrawals.EXECUTED);
            }
        }
    }
}
