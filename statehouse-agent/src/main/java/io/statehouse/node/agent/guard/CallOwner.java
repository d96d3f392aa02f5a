package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The agent and the user for whom a call is made. Only they receive its result.
 *
 * @param user the hash of the {@code user} label, or null if there is none
 */
record CallOwner(String agent, @Nullable String user) {
    static CallOwner of(String agent, @Nullable String userLabel) {
        return new CallOwner(agent, userLabel == null ? null : IdempotencyKey.hash(userLabel));
    }

    static CallOwner read(DocumentBuilder stored) {
        return new CallOwner(stored.text("agent"), stored.optionalText("user"));
    }

    DocumentBuilder writeTo(DocumentBuilder stored) {
        return stored.with("agent", agent).with("user", user);
    }

    /** Returns whether this owner may see another's call. A session shares the calls that it made without a user. */
    boolean maySee(CallOwner other, boolean isSameSession) {
        return agent.equals(other.agent) && (Objects.equals(user, other.user) || (other.user == null && isSameSession));
    }

    /** Returns whether this owner may see a ledger record. One that no guard claimed belongs to its session's user. */
    boolean maySee(ToolRecord record, SessionChange change) {
        String session = record.session();
        boolean isSameSession = change.sessionId().equals(session);
        DocumentBuilder guard = record.guard();
        if (guard != null) {
            return maySee(read(guard), isSameSession);
        }
        DocumentBuilder document = session == null
                ? null
                : Keys.document(
                        change.view(), EventKeys.of(change.call(), session).session());
        String label = document == null ? null : document.object("labels").optionalText(StoredRun.USER_LABEL);
        return (isSameSession && user == null) || maySee(of(agent, label), isSameSession);
    }
}
