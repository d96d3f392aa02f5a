package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.approval.KeyedRequests;
import io.statehouse.node.agent.method.KeyChange;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stores the outcome of a claim, with all that follows from it. */
public final class Settlement {
    private Settlement() {}

    /** Adds the writes for a record whose outcome has been set. The first of them stores the record. */
    public static void write(SessionChange change, ToolRecord record) {
        write(change, record, change.sessionId());
    }

    /** @param session the session in which the commit records events, or null */
    static void write(KeyChange change, ToolRecord record, @Nullable String session) {
        // Reserves the record's place. Its charges change it again.
        record.writes(change.call()).forEach(change::write);
        if (record.status() == ToolStatus.FAILED) {
            record.charges().giveBack(change);
        } else if (record.status() == ToolStatus.SUCCEEDED) {
            record.charges().takeAgain(change);
            String keySha256 = Objects.requireNonNullElse(record.pointer(), ToolCallKey.recordName(record.key()));
            KeyedRequests.withdraw(change, keySha256, session);
        }
        record.settlement(change.call()).forEach(change::write);
    }
}
