package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.lease.LeaseConditions;
import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.DocumentContract;
import io.statehouse.proto.agent.DocumentContract.DocumentInfo;
import io.statehouse.proto.agent.DocumentContract.DocumentRef;
import io.statehouse.proto.agent.DocumentContract.FetchDocument;
import io.statehouse.proto.agent.DocumentContract.FetchedDocument;
import io.statehouse.proto.agent.DocumentContract.LoadDocument;
import io.statehouse.proto.agent.DocumentContract.UpdateDocument;
import io.statehouse.proto.agent.DocumentContract.UpdateFormat;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonPatch;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.json.MergePatch;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Shared documents: one versioned JSON object per agent, per guild and per namespace. */
public final class ScopeMethods {
    /** Limits the nesting of a document, and the bytes that the copy operations of one patch add. */
    private static final JsonPatch.Bounds BOUNDS = new JsonPatch.Bounds(200, 1 << 20);

    /** Maximum versions that a search for an earlier one reads. */
    private static final int VERSIONS_READ_MAX = 10_000;

    private static final long VERSIONS_BYTES_MAX = 32L << 20;

    private ScopeMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(DocumentContract.FETCH, ScopeMethods::fetch),
                Method.of(DocumentContract.UPDATE, ScopeMethods::update),
                Method.of(DocumentContract.LOAD, ScopeMethods::load),
                Method.of(DocumentContract.REMOVE, ScopeMethods::remove));
    }

    /** A version of a document. One that was never written is empty, with version and time 0. */
    record Document(JsonNode state, long version, long wallMillis) {
        static final Document NONE = new Document(JsonObject.EMPTY, 0, 0);

        static Document of(@Nullable StoredEntry entry) {
            if (entry == null || entry.value() == null) {
                return NONE;
            }
            DocumentBuilder stored = DocumentBuilder.parse(entry.value());
            return new Document(stored.node("state"), stored.number("version"), entry.wallMillis());
        }

        static KeyOperation put(Key key, JsonNode state, long version) {
            return new KeyOperation.Put(
                    key,
                    DocumentBuilder.empty()
                            .with("version", version)
                            .with("state", state)
                            .toJson());
        }
    }

    private static FetchedDocument fetch(MethodCall call, FetchDocument request) {
        Scope scope = Scope.of(call, request.document());
        JsonPath path = JsonPath.parse("state_path", request.statePath());
        Long version = request.version();
        Long timestamp = request.timestamp();
        if (version != null && timestamp != null) {
            throw Refusals.invalid("timestamp", "given together with version");
        }
        ReadPoint point = timestamp == null
                ? ReadPoint.NOW
                : new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtWall(timestamp));
        Document found = call.query(
                point,
                view -> version == null ? Document.of(view.find(scope.key())) : ofVersion(view, scope.key(), version));
        Document latest =
                version == null && timestamp == null ? found : call.read(view -> Document.of(view.find(scope.key())));
        return new FetchedDocument(
                scope.describe(path.find(found.state), found.version, found.wallMillis),
                request.statePath(),
                call.clockMillis(),
                found.version == latest.version && found.wallMillis == latest.wallMillis);
    }

    /** Returns the latest document with this version or a lower one. */
    private static Document ofVersion(StateView view, Key key, long version) {
        StoredEntry newest = view.find(key);
        if (newest == null) {
            return Document.NONE;
        }
        List<StoredEntry> versions = view.versions(key, newest.version(), VERSIONS_READ_MAX, VERSIONS_BYTES_MAX);
        for (StoredEntry entry : versions) {
            Document document = Document.of(entry);
            if (entry.value() != null && document.version <= version) {
                return document;
            }
        }
        if (!versions.isEmpty() && versions.getLast().version() > 1) {
            throw Refusals.limitExceeded("versionsReadMax", VERSIONS_READ_MAX, newest.version());
        }
        return Document.NONE;
    }

    private static DocumentInfo update(MethodCall call, UpdateDocument request) {
        Scope scope = Scope.of(call, request.document());
        JsonObject update = ContractCodec.object(request.stateUpdate());
        JsonPath place = JsonPath.parse("update_path", request.updatePath());
        JsonPath.Change change = request.updateFormat() == UpdateFormat.JSON_PATCH
                ? patching(Params.of(update, List.of()))
                : before -> MergePatch.apply(before, update);
        return commit(call, scope, Defaults.orEmpty(request.fences()), before -> {
            requireLatest("update_version", request.updateVersion(), before.version, before);
            requireLatest("update_timestamp", request.updateTimestamp(), before.wallMillis, before);
            return new Document(changed(place, before.state, change), before.version + 1, 0);
        });
    }

    private static JsonPath.Change patching(Params update) {
        JsonArray operations = update.optionalArray("operations");
        if (operations == null) {
            throw Refusals.invalid("state_update", "has no operations");
        }
        return before -> {
            var work = new AtomicLong();
            return JsonPatch.of(operations).apply(before, BOUNDS, bytes -> {
                if (work.addAndGet(bytes) > Limits.EDIT_WORK_BYTES_MAX) {
                    throw Refusals.limitExceeded("editWorkBytesMax", Limits.EDIT_WORK_BYTES_MAX, work.get());
                }
            });
        };
    }

    private static JsonNode changed(JsonPath place, JsonNode state, JsonPath.Change change) {
        JsonNode after;
        try {
            after = place.change(state, change);
        } catch (JsonPatchException e) {
            throw new ServiceException(
                    ErrorKind.NOT_APPLICABLE,
                    "the update does not fit the document: " + e.getMessage() + "; nothing was applied",
                    Map.of());
        }
        if (!(after instanceof JsonObject)) {
            throw MethodCall.ruleBroken("a document must be a JSON object");
        }
        return after;
    }

    private static void requireLatest(String name, @Nullable Long expected, long current, Document before) {
        if (expected != null && expected != current) {
            throw new ServiceException(
                    ErrorKind.CONFLICT,
                    name + " is not the latest; the current version is " + before.version,
                    Map.of("current_version", Long.toString(before.version)));
        }
    }

    private static DocumentInfo load(MethodCall call, LoadDocument request) {
        Scope scope = Scope.of(call, request.document());
        JsonNode state = ContractCodec.object(request.state());
        long version = Defaults.or(request.version(), 0);
        return commit(call, scope, List.of(), before -> new Document(state, version, 0));
    }

    private static DocumentInfo commit(
            MethodCall call, Scope scope, List<Fence> fences, UnaryOperator<Document> making) {
        Key key = scope.key();
        return call.commit(
                view -> {
                    requireRunning(view, scope);
                    StoredEntry entry = view.find(key);
                    Document next = making.apply(Document.of(entry));
                    return MethodCall.propose(
                            List.of(Document.put(key, next.state, next.version)),
                            conditions(call, scope, entry, fences));
                },
                done -> {
                    DocumentBuilder stored = MethodCall.written(done);
                    return scope.describe(stored.object("state").toNode(), stored.number("version"), done.wallMillis());
                });
    }

    private static void requireRunning(StateView view, Scope scope) {
        if (Keys.hasValue(view, Scope.paused(scope.home()))) {
            throw MethodCall.ruleBroken("guild " + scope.guildId() + " is paused");
        }
    }

    private static List<CommitCondition> conditions(
            MethodCall call, Scope scope, @Nullable StoredEntry entry, List<Fence> fences) {
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(Keys.unchanged(scope.key(), entry));
        conditions.add(new CommitCondition.Absent(Scope.paused(scope.home())));
        conditions.addAll(LeaseConditions.conditions(call, fences));
        return conditions;
    }

    /** Deletes a document. Its earlier versions can still be fetched. */
    private static None remove(MethodCall call, DocumentRef request) {
        Scope scope = Scope.of(call, request);
        return call.commit(view -> {
            requireRunning(view, scope);
            StoredEntry entry = view.find(scope.key());
            return entry == null || entry.isTombstone()
                    ? MethodCall.answer(None.NULL)
                    : MethodCall.propose(
                            List.of(new KeyOperation.Delete(scope.key())), conditions(call, scope, entry, List.of()));
        });
    }
}
