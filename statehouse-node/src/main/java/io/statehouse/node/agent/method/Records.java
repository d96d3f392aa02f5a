package io.statehouse.node.agent.method;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;

/** Creates, reads and updates the documents of the agent layer. */
public final class Records {
    private Records() {}

    /** A new document of an id: flat, and every field always there. */
    public static DocumentBuilder begin(String id, long nowMillis) {
        String now = DocumentBuilder.time(nowMillis);
        return DocumentBuilder.empty().with("id", id).with("created_at", now).with("updated_at", now);
    }

    public static Method get(DocumentAgent shelf) {
        return new Method(
                false,
                List.of("id"),
                (call, params) -> call.read(
                        view -> call.require(view, shelf, params.uuid("id")).toNode()));
    }

    /** What the server sets by the old and the new document, and the time. */
    public interface Settle {
        void settle(DocumentBuilder before, DocumentBuilder after, String now);
    }

    /** Nothing but the time of the update. */
    public static final Settle ONLY_TIME = (before, after, now) -> {};

    /**
     * A method that updates a document.
     *
     * @param param the parameter that holds the whole document
     * @param fields those that may change; all others stay what they are
     */
    public static Method update(DocumentAgent shelf, String param, List<Field> fields, Settle settle) {
        return new Method(true, List.of(param), (call, params) -> {
            Params object = params.object(param);
            String id = object.uuid("id");
            return call.commitVoid(view -> {
                Key key = call.key(shelf, id);
                StoredEntry entry = view.find(key);
                DocumentBuilder before = call.require(entry, shelf, id);
                DocumentBuilder after = DocumentBuilder.of(before.toNode());
                Field.copy(fields, object, after);
                String now = DocumentBuilder.time(call.nowMillis(view));
                settle.settle(before, after, now);
                after.with("updated_at", now);
                return MethodCall.propose(
                        List.of(new KeyOperation.Put(key, after.toJson(), lifetime(after))),
                        List.of(Keys.unchanged(key, entry)));
            });
        });
    }

    /** The core takes an expired one away by itself. */
    private static Lifetime lifetime(DocumentBuilder document) {
        return document.has("expires_at")
                ? new Lifetime.Until(Math.max(0, Field.millis("expires_at", document.text("expires_at"))))
                : new Lifetime.Unbounded();
    }

    /** Says that something was done in a session. */
    public static KeyOperation touch(MethodCall call, String sessionId, long nowMillis) {
        DocumentBuilder patch = DocumentBuilder.empty().with("last_activity_at", DocumentBuilder.time(nowMillis));
        return new KeyOperation.Edit(
                call.key(DocumentAgent.SESSIONS, sessionId), KeyOperation.Change.MERGE_PATCH, patch.toJson());
    }

    /** Refuses a document that is another owner's. */
    public static void requireOwner(DocumentBuilder doc, String field, String owner, String thing) {
        if (!doc.text(field).equals(owner)) {
            throw MethodCall.broken(
                    thing + " " + doc.text("id") + " does not belong to " + field.replace("_id", "") + " " + owner);
        }
    }
}
