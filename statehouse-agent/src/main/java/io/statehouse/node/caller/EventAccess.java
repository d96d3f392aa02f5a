package io.statehouse.node.caller;

import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the access of a caller that reads events page by page; its access may change between pages.
 *
 * @param namespace the namespace being read, or {@code *} for all
 */
public record EventAccess(AccessPolicy policy, CallContext caller, String namespace) {
    public static final EventAccess OF_ALL = new EventAccess(
            AccessPolicy.OPEN,
            new CallContext(
                    new Authority("", "", "", new AccessPolicy.Arrival("", null, "", Trace.NONE)),
                    CallContext.Hop.FREE,
                    Long.MAX_VALUE),
            Grant.EVERYWHERE);

    /** Throws if the caller no longer has read access. */
    public void require() {
        policy.require(caller, Role.READER, namespace);
    }

    /** Returns the event without the read-set entries in namespaces that the caller may not read. */
    public CommittedTransaction shown(CommittedTransaction event) {
        if (event.readSet().isEmpty()) {
            return event;
        }
        List<RecordedRead> seen =
                event.readSet().stream().filter(read -> mayRead(read.key())).toList();
        return seen.size() == event.readSet().size()
                ? event
                : new CommittedTransaction(
                        event.commitTs(), event.wallMillis(), event.txnId(), event.events(), seen, event.origin());
    }

    /** Returns the parts of an event that the caller could see by replaying its namespaces, or null if none. */
    public @Nullable CommittedTransaction found(CommittedTransaction event) {
        if (policy.permits(caller, Role.READER, Grant.EVERYWHERE)) {
            return event;
        }
        CommittedTransaction shown = shown(event);
        List<KeyEvent> seen =
                event.events().stream().filter(made -> mayRead(made.key())).toList();
        boolean isOwn = event.events().isEmpty() ? !shown.readSet().isEmpty() : !seen.isEmpty();
        return isOwn
                ? new CommittedTransaction(
                        event.commitTs(), event.wallMillis(), event.txnId(), seen, shown.readSet(), event.origin())
                : null;
    }

    private boolean mayRead(Key key) {
        return policy.permits(caller, Role.READER, key.agent().namespace());
    }
}
