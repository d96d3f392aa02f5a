package io.statehouse.node.agent.session;

import io.statehouse.node.agent.lease.LeaseConditions;
import io.statehouse.node.agent.lease.LeaseMethods;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.MethodResult;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.LeaseKeys;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The methods for sessions of typed events and their totals.
 *
 * <p>An append is one blind commit: the core gives the number, adds the totals exactly and knows whether the session is there.
 * It reads nothing, so it costs the same however many events there are.
 */
public final class EventMethods {
    /** The policy of a session that takes events of anyone. */
    static final String ANY_WRITER = "append";

    static final List<String> POLICIES = List.of(ANY_WRITER, "reject", "fenced");
    private static final List<String> APPEND =
            List.of("session_id", "type", "payload", "metadata", "expected_sequence", "fences", LargePayloads.PARTS);

    private EventMethods() {}

    public static Map<String, Method> all() {
        SessionIndexer indexer = new SessionIndexer();
        return Map.of(
                "events.create_session",
                new Method(true, List.of("id", "name", "labels", "writers"), indexing(indexer, EventMethods::create)),
                "events.get_session",
                Method.prompt(false, List.of("id"), EventMethods::get),
                "events.open_writer",
                new Method(true, List.of("id", "writer", "ttl_ms", "wait_ms"), EventMethods::openWriter),
                "events.append",
                Method.prompt(true, APPEND, EventMethods::append),
                "events.import",
                new Method(true, EventImports.IMPORT, indexing(indexer, EventImports::run)),
                "events.read",
                Method.prompt(false, EventReads.READ, EventReads::read),
                "events.totals",
                Method.prompt(false, List.of("id", "by", "at"), EventReads::totals));
    }

    private static Method.Body indexing(SessionIndexer indexer, Method.Body creating) {
        return (ask, params) -> {
            JsonNode created = creating.run(ask, params);
            indexer.catchUp(ask);
            return created;
        };
    }

    private static JsonNode create(MethodCall ask, Params params) {
        String given = params.optionalText("id");
        String id = given == null || given.isEmpty() ? ask.newId() : given;
        DocumentBuilder session = begin(params, id);
        String writers = params.word("writers", POLICIES, ANY_WRITER);
        EventKeys keys = EventKeys.of(ask, id);
        return ask.commit(
                view -> {
                    StoredEntry before = view.find(keys.session());
                    if (before != null) {
                        // Its events are still there, and would be those of a stranger.
                        throw MethodCall.broken("event session " + id
                                + (before.isTombstone() ? " was deleted; an id is used once" : " exists"));
                    }
                    session.with("created_at", DocumentBuilder.time(ask.nowMillis(view)))
                            .with("writers", writers);
                    List<KeyOperation> operations = new ArrayList<>();
                    operations.add(new KeyOperation.Put(keys.session(), session.toJson()));
                    operations.add(IdLists.append(EventKeys.catalogue(ask), id));
                    if (!writers.equals(ANY_WRITER)) {
                        operations.add(new KeyOperation.Put(keys.guarded(), session.toJson()));
                    }
                    return MethodCall.propose(
                            operations, List.of(new CommitCondition.VersionEquals(keys.session(), 0)));
                },
                done -> shown(MethodCall.written(done), 0, DocumentBuilder.time(done.wallMillis())));
    }

    /** A session as it is kept, still without the time at which it was created. */
    static DocumentBuilder begin(Params given, String id) {
        String name = given.optionalText("name");
        JsonObject labels = given.optionalObject("labels");
        if (labels != null && !labels.members().values().stream().allMatch(JsonString.class::isInstance)) {
            throw Refusals.invalid("labels", "not an object of strings");
        }
        return DocumentBuilder.empty()
                .with("id", id)
                .with("name", name == null ? "" : name)
                .with("created_at", "")
                .with("writers", ANY_WRITER)
                .with("labels", labels == null ? JsonObject.EMPTY : labels);
    }

    /** A session as callers see it: what is empty is left out. */
    private static JsonNode shown(DocumentBuilder kept, long events, String updated) {
        DocumentBuilder session = DocumentBuilder.empty().with("id", kept.text("id"));
        if (!kept.text("name").isEmpty()) {
            session.with("name", kept.text("name"));
        }
        session.with("created_at", kept.text("created_at"))
                .with("updated_at", updated)
                .with("event_count", events);
        if (kept.node("labels") instanceof JsonObject labels
                && !labels.members().isEmpty()) {
            session.with("labels", labels);
        }
        return session.with("writers", kept.text("writers")).toNode();
    }

    /** The session as kept; one that is not there is not found. */
    static DocumentBuilder require(StateView view, EventKeys keys, String id) {
        return require(view.find(keys.session()), id);
    }

    static DocumentBuilder require(@Nullable StoredEntry entry, String id) {
        DocumentBuilder session = Keys.document(entry);
        if (session == null) {
            throw unknown(id);
        }
        return session;
    }

    static ServiceException unknown(String id) {
        return MethodCall.notFound("event session", id);
    }

    static JsonNode shown(StateView view, EventKeys keys, DocumentBuilder kept) {
        StoredEntry newest = view.find(keys.events());
        if (newest == null) {
            return shown(kept, 0, kept.text("created_at"));
        }
        return shown(kept, newest.version(), EventImports.newestTime(view, keys, kept, newest));
    }

    private static CompletableFuture<MethodResult> get(MethodCall ask, Params params) {
        String id = params.name("id");
        EventKeys keys = EventKeys.of(ask, id);
        return ask.begin(ReadPoint.NOW, view -> shown(view, keys, require(view, keys, id)));
    }

    /** Becomes the session's writer, as its policy for a second one says. */
    private static JsonNode openWriter(MethodCall ask, Params params) {
        String id = params.name("id");
        EventKeys keys = EventKeys.of(ask, id);
        String writers = ask.look(ReadPoint.NOW, view -> require(view, keys, id).text("writers"));
        if (writers.equals(ANY_WRITER)) {
            throw MethodCall.broken("event session " + id + " takes events of any writer; there is nothing to open");
        }
        DocumentBuilder lease = DocumentBuilder.empty()
                .with("resources", DocumentBuilder.strings(List.of(resource(ask, id))))
                .with("holder", params.name("writer"))
                .with("ttl_ms", params.any("ttl_ms"))
                .with("wait_ms", writers.equals("reject") ? null : params.any("wait_ms"))
                .with("take_over", writers.equals("fenced"));
        JsonNode answer = LeaseMethods.acquire(ask.step("lease"), Params.of(lease.toNode(), List.of()));
        if (DocumentBuilder.of(answer).node("granted") instanceof JsonBoolean granted && !granted.value()) {
            throw MethodCall.broken("event session " + id + " has a writer already");
        }
        return answer;
    }

    private static String resource(MethodCall ask, String sessionId) {
        return LeaseKeys.writerOf(ask.timeline(), sessionId);
    }

    private static CompletableFuture<MethodResult> append(MethodCall ask, Params params) {
        String id = params.name("session_id");
        EventKeys keys = EventKeys.of(ask, id);
        NewEvent event = NewEvent.of(params, ask.featureLevel());
        LargePayloads.requireSupported(event, ask.featureLevel());
        DocumentBuilder kept = event.toDoc();
        List<KeyOperation> operations = new ArrayList<>();
        operations.add(new KeyOperation.Append(keys.events(), kept.toJson()));
        operations.addAll(event.totals(keys));
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(new CommitCondition.Exists(keys.session()));
        List<LeaseConditions.Fence> fences = LeaseConditions.fences(params, "fences");
        if (fences.stream().noneMatch(fence -> fence.resource().equals(resource(ask, id)))) {
            conditions.add(new CommitCondition.Absent(keys.guarded()));
        }
        if (params.has("expected_sequence")) {
            conditions.add(new CommitCondition.VersionEquals(
                    keys.events(), params.whole("expected_sequence", 0, Long.MAX_VALUE)));
        }
        conditions.addAll(LeaseConditions.conditions(ask, fences));
        return ask.beginBlind(operations, conditions).handle((done, failure) -> {
            if (failure != null) {
                throw translated(Refusals.of(failure), id, keys);
            }
            return () -> NewEvent.shown(
                    kept, event.large(), id, done.versions().get(0), DocumentBuilder.time(done.wallMillis()));
        });
    }

    private static ServiceException translated(ServiceException e, String id, EventKeys keys) {
        String key = e.details().getOrDefault("key", "");
        if (e.kind() != ErrorKind.CONFLICT) {
            return e;
        }
        if (key.equals(keys.session().name())) {
            return unknown(id);
        }
        return key.equals(keys.guarded().name())
                ? MethodCall.broken(
                        "event session " + id + " takes events of its writer only; open_writer and name the fence")
                : e;
    }
}
