package io.statehouse.node.service;

import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import org.jspecify.annotations.Nullable;

/** The views that one request reads at several commits. Must not be kept longer than the request. */
public final class PastViews {
    private final StateMachine machine;
    private final StateView present;

    public PastViews(StateMachine machine) {
        this.machine = machine;
        this.present = machine.view();
    }

    public StateView present() {
        return present;
    }

    /** Returns the state at a moment, or throws a {@link ServiceException} if it is unavailable. */
    public StateView at(ReadPoint.Moment moment) {
        return switch (moment) {
            case ReadPoint.Moment.Present now -> present;
            case ReadPoint.Moment.AtCommit at -> at(at.commitTs());
            case ReadPoint.Moment.AtWall at -> machine.viewAtWall(at.wallMillis());
        };
    }

    /** Returns the state as of a commit, or throws a {@link ServiceException} if it is unavailable. */
    public StateView at(CommitTs commitTs) {
        if (commitTs.isAfter(present.at())) {
            throw Refusals.future(commitTs, present.at());
        }
        return machine.viewAt(commitTs);
    }

    /** Returns the oldest commit at which the scope can be read. */
    public CommitTs floor(JournalQuery.Scope scope) {
        return switch (scope) {
            case JournalQuery.Scope.Whole whole -> CommitTs.ZERO;
            case JournalQuery.Scope.OfNamespace of ->
                machine.retention(of.timeline(), of.namespace()).floor();
            case JournalQuery.Scope.OfAgent of ->
                machine.retention(of.agent().timeline(), of.agent().namespace()).floor();
        };
    }

    /** Returns the named timeline, or throws NOT_FOUND. */
    public LiveTimeline requireTimeline(String namespace, String name) {
        LiveTimeline found = machine.timeline(namespace, name);
        if (found == null) {
            throw Refusals.noTimeline(namespace, name);
        }
        return found;
    }

    public void requireTimeline(JournalQuery.Scope scope) {
        CommitTs unusedFloor = floor(scope);
    }

    /** Returns whether none of the agent's keys was written after the commit. */
    public boolean isUnchanged(Agent agent, CommitTs since) {
        if (since.equals(present.at())) {
            return true;
        }
        // An erasure of names leaves no commits under the agent, so assume a change.
        if (present.lastErasure().isAfter(since)) {
            return false;
        }
        var later = new JournalQuery(new JournalQuery.Scope.OfAgent(agent), since.next(), present.at(), false);
        try {
            JournalPage page = read(later, 1, 1);
            return page.events().isEmpty() && page.next() == null;
        } catch (CompactedException e) {
            // The history was compacted, so assume a change.
            return false;
        }
    }

    public JournalPage read(JournalQuery query, int rowsMax, long bytesMax) {
        return machine.journal().read(query, rowsMax, bytesMax);
    }

    /** Returns the id's outcome as of the present view, or null if it has none. Later commits are ignored. */
    public @Nullable Reply fate(TxnId id) {
        Reply reply = machine.fate(id);
        boolean isLater = reply instanceof Reply.Committed committed
                && committed.commitTs().isAfter(present.at());
        return isLater ? null : reply;
    }

    public StateMachine machine() {
        return machine;
    }

    /** Returns the lifetime that keeps an entry's expiry time when the entry is written again. */
    public static Lifetime lifetime(StoredEntry entry) {
        return entry.expiresMillis() == 0 ? new Lifetime.Unbounded() : new Lifetime.Until(entry.expiresMillis());
    }
}
