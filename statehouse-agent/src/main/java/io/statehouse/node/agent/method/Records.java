package io.statehouse.node.agent.method;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.List;

/** Creates, reads and updates the documents of the agent layer. */
public final class Records {
    private Records() {}

    /** Starts a new document with its id and timestamps. Documents are flat and always have every field. */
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

    /** Sets the server-controlled fields from the old document, the new document and the current time. */
    public interface Settle {
        void settle(DocumentBuilder before, DocumentBuilder after, String now);
    }

    /** Sets nothing beyond the update time. */
    public static final Settle ONLY_TIME = (before, after, now) -> {};

    /**
     * Returns a method that updates a document.
     *
     * @param param the parameter that holds the whole document
     * @param fields the fields that may change; all others keep their values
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

    /** Maps expires_at to a lifetime, so that the core removes the document when it expires. */
    private static Lifetime lifetime(DocumentBuilder document) {
        return document.has("expires_at")
                ? new Lifetime.Until(Math.max(0, Field.millis("expires_at", document.text("expires_at"))))
                : new Lifetime.Unbounded();
    }

    /** Returns the write that updates a session's last_activity_at. */
    public static KeyOperation touch(MethodCall call, String sessionId, long nowMillis) {
        DocumentBuilder patch = DocumentBuilder.empty().with("last_activity_at", DocumentBuilder.time(nowMillis));
        return new KeyOperation.Edit(
                call.key(DocumentAgent.SESSIONS, sessionId), KeyOperation.Change.MERGE_PATCH, patch.toJson());
    }

    /** Throws unless the document belongs to the given owner. */
    public static void requireOwner(DocumentBuilder doc, String field, String owner, String thing) {
        if (!doc.text(field).equals(owner)) {
            throw MethodCall.ruleBroken(
                    thing + " " + doc.text("id") + " does not belong to " + field.replace("_id", "") + " " + owner);
        }
    }
}
