package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A guarded function that is also an agent's tool is recorded twice, one call inside the other. The outer one counts. */
final class WrappedCalls {
    private WrappedCalls() {}

    /**
     * Returns whether an event ends a call that its enclosing call accounts for.
     *
     * @param commit all events of the event's commit
     */
    static boolean isWrapped(SessionChange change, DocumentBuilder event, List<NewEvent> commit) {
        DocumentBuilder payload = event.object("payload");
        if (!payload.has("parent") || !payload.has("call_id") || !reachesCaller(event, commit)) {
            return false;
        }
        DocumentBuilder outer = find(change, payload.text("parent") + "/called", commit);
        return outer != null
                && outer.text("name").equals(event.object("metadata").text("tool_name"))
                && outer.text("agent").equals(payload.text("agent"));
    }

    /** After an outage, a client sends its unsent events together. */
    private static @Nullable DocumentBuilder find(SessionChange change, String key, List<NewEvent> commit) {
        return commit.stream()
                .map(event -> event.toDoc().object("payload"))
                .filter(payload -> payload.text("key").equals(key))
                .findFirst()
                .orElse(RunEvents.payload(change.view(), change.keys(), key));
    }

    /** An error that leaves the outcome unknown pauses the enclosing call, which then records no error of its own. */
    private static boolean reachesCaller(DocumentBuilder event, List<NewEvent> commit) {
        if (event.text("type").equals(NewEvent.ERROR)) {
            return commit.stream().noneMatch(one -> one.type().equals(StepEvents.OUTCOME_UNKNOWN));
        }
        return event.object("payload").has("ledger");
    }
}
