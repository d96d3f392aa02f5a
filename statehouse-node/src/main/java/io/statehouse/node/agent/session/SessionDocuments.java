package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.SessionContract.CreateSession;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.agent.SessionContract.SessionStatus;
import io.statehouse.proto.agent.SessionContract.SessionSummary;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import io.statehouse.proto.agent.Word;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes and reads the document that describes an event session. */
final class SessionDocuments {
    private SessionDocuments() {}

    /** Returns the commit that creates a session. Its first operation puts the document. */
    static <T> Decisions.Step.Proposed<T> creation(MethodCall call, StateView view, CreateSession request, String id) {
        EventKeys keys = EventKeys.of(call, id);
        StoredEntry before = view.find(keys.session());
        if (before != null && before.isTombstone()) {
            // The old events may still exist, and would become those of the new session.
            throw MethodCall.ruleBroken("event session " + id + " was deleted; an id is used once", "deleted");
        }
        if (before != null) {
            throw MethodCall.ruleBroken("event session " + id + " exists");
        }
        WriterPolicy writers = Objects.requireNonNullElse(request.writers(), WriterPolicy.APPEND);
        JsonBytes session = document(id, request.name(), request.labels(), DocumentBuilder.time(call.nowMillis(view)))
                .with("writers", writers.word())
                .toJson();
        List<KeyOperation> operations = new ArrayList<>();
        operations.add(new KeyOperation.Put(keys.session(), session));
        operations.add(IdLists.append(EventKeys.catalogue(call), id));
        if (writers != WriterPolicy.APPEND) {
            operations.add(new KeyOperation.Put(keys.guarded(), session));
        }
        return new Decisions.Step.Proposed<>(operations, List.of(new CommitCondition.VersionEquals(keys.session(), 0)));
    }

    /** Returns the document of a session that accepts any writer. */
    static DocumentBuilder document(
            String id, @Nullable String name, @Nullable Map<String, String> labels, String createdAt) {
        return DocumentBuilder.empty()
                .with("id", id)
                .with("name", name == null ? "" : name)
                .with("created_at", createdAt)
                .with("writers", WriterPolicy.APPEND.word())
                .with("labels", labels(labels));
    }

    static JsonObject labels(@Nullable Map<String, String> labels) {
        DocumentBuilder object = DocumentBuilder.empty();
        if (labels != null) {
            labels.forEach(object::with);
        }
        return object.toNode();
    }

    static WriterPolicy writers(DocumentBuilder session) {
        return Objects.requireNonNullElse(Word.find(WriterPolicy.class, session.text("writers")), WriterPolicy.APPEND);
    }

    /** Returns the document of a session, or throws NOT_FOUND. */
    static DocumentBuilder require(StateView view, EventKeys keys, String id) {
        return require(view.find(keys.session()), id);
    }

    static DocumentBuilder require(@Nullable StoredEntry entry, String id) {
        DocumentBuilder session = Keys.document(entry);
        if (session == null) {
            throw notFound(id);
        }
        return session;
    }

    static ServiceException notFound(String id) {
        return MethodCall.notFound("event session", id);
    }

    static SessionInfo describe(StateView view, EventKeys keys, DocumentBuilder session, boolean withSummary) {
        StoredEntry newest = view.find(keys.events());
        SessionSummary summary = withSummary ? summary(view, keys) : null;
        return newest == null
                ? describe(session, 0, session.text("created_at"), summary)
                : describe(session, newest.version(), EventImports.newestTime(view, keys, session, newest), summary);
    }

    static SessionInfo describe(
            DocumentBuilder session, long events, String updatedAt, @Nullable SessionSummary summary) {
        DocumentBuilder stored = session.object("labels");
        Map<String, String> labels = new LinkedHashMap<>();
        stored.toNode().members().keySet().forEach(name -> labels.put(name, stored.text(name)));
        return new SessionInfo(
                session.text("id"),
                session.text("name").isEmpty() ? null : session.text("name"),
                session.text("created_at"),
                updatedAt,
                events,
                labels.isEmpty() ? null : labels,
                writers(session),
                summary);
    }

    /** Reads the totals, the pauses and the last event, so the cost does not depend on the session's length. */
    static SessionSummary summary(StateView view, EventKeys keys) {
        DocumentBuilder totals = EventReads.totals(view, keys.totals());
        long length = Keys.version(view, keys.events());
        DocumentBuilder last =
                length == 0 ? null : Keys.document(view, KeyOperation.Append.item(keys.events(), length));
        String lastType = last == null ? null : last.text("type");
        int pauses = Pauses.count(view, keys);
        SessionStatus ended = NewEvent.ERROR.equals(lastType) ? SessionStatus.FAILED : SessionStatus.OK;
        return new SessionSummary(
                pauses > 0 ? SessionStatus.PAUSED : ended,
                lastType,
                pauses,
                EventReads.tokens(totals),
                totals.number("tool_calls"),
                totals.number("errors"));
    }
}
