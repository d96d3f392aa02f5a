package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.lease.LeaseConditions;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.service.ReadPoint;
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

/** One JSON document per agent, guild and for all, with a version that each change counts up. */
public final class ScopeMethods {
    private static final String MERGE = "json-merge-patch";
    private static final List<String> FORMATS = List.of(MERGE, "json-patch");
    private static final List<String> FETCH =
            List.of("state_owner", "guild_id", "agent_id", "state_path", "version", "timestamp");
    private static final List<String> UPDATE = List.of(
            "state_owner",
            "guild_id",
            "agent_id",
            "update_format",
            "state_update",
            "update_path",
            "update_version",
            "update_timestamp",
            "fences");
    private static final List<String> LOAD = List.of("state_owner", "guild_id", "agent_id", "state", "version");

    /** How deeply a document nests, and how many bytes the copies of one patch add. */
    private static final JsonPatch.Bounds BOUNDS = new JsonPatch.Bounds(200, 1 << 20);

    /** The most versions that are looked at for one of the past. */
    private static final int VERSIONS_READ_MAX = 10_000;

    private static final long VERSIONS_BYTES_MAX = 32L << 20;

    private ScopeMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "state.fetch", new Method(false, FETCH, ScopeMethods::fetch),
                "state.update", new Method(true, UPDATE, ScopeMethods::update),
                "state.load", new Method(true, LOAD, ScopeMethods::load),
                "state.remove", new Method(true, List.of("state_owner", "guild_id", "agent_id"), ScopeMethods::remove));
    }

    /** A document as it stood: nothing yet is an empty one of version 0 and time 0. */
    record Document(JsonNode state, long version, long wallMillis) {
        static final Document NONE = new Document(JsonObject.EMPTY, 0, 0);

        static Document of(@Nullable StoredEntry entry) {
            if (entry == null || entry.value() == null) {
                return NONE;
            }
            DocumentBuilder kept = DocumentBuilder.parse(entry.value());
            return new Document(kept.node("state"), kept.number("version"), entry.wallMillis());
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

    private static JsonNode fetch(MethodCall ask, Params params) {
        Scope scope = Scope.of(ask, params);
        String path = params.optionalText("state_path");
        JsonPath place = JsonPath.parse("state_path", path);
        boolean isOfVersion = params.has("version");
        long version = params.whole("version", 0, Long.MAX_VALUE);
        ReadPoint point = params.has("timestamp")
                ? new ReadPoint(
                        ReadPoint.NOW.freshness(),
                        new ReadPoint.Moment.AtWall(params.whole("timestamp", 0, Long.MAX_VALUE)))
                : ReadPoint.NOW;
        if (isOfVersion && params.has("timestamp")) {
            throw Refusals.invalid("timestamp", "given together with version");
        }
        Document found = ask.look(
                point,
                view -> isOfVersion ? ofVersion(view, scope.key(), version) : Document.of(view.find(scope.key())));
        Document latest = point.equals(ReadPoint.NOW) && !isOfVersion
                ? found
                : ask.look(ReadPoint.NOW, view -> Document.of(view.find(scope.key())));
        return scope.head()
                .with("state", place.find(found.state))
                .with("version", found.version)
                .with("timestamp", found.wallMillis)
                .with("state_path", path)
                .with("fetch_timestamp", ask.clockMillis())
                .with("is_latest", found.version == latest.version && found.wallMillis == latest.wallMillis)
                .toNode();
    }

    /** The latest whose version is that or a lower one. */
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
        if (versions.get(versions.size() - 1).version() > 1) {
            throw Refusals.limitExceeded("versionsReadMax", VERSIONS_READ_MAX, newest.version());
        }
        return Document.NONE;
    }

    private static JsonNode update(MethodCall ask, Params params) {
        Scope scope = Scope.of(ask, params);
        boolean isMerge = params.word("update_format", FORMATS, MERGE).equals(MERGE);
        Params update = params.object("state_update");
        JsonPath place = JsonPath.parse("update_path", params.optionalText("update_path"));
        JsonPath.Change change = isMerge ? before -> MergePatch.apply(before, update.toNode()) : patching(update);
        List<LeaseConditions.Fence> fences = LeaseConditions.fences(params, "fences");
        return commit(ask, scope, fences, before -> {
            requireLatest(params, "update_version", before.version, before);
            requireLatest(params, "update_timestamp", before.wallMillis, before);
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
            throw MethodCall.broken("a document is an object");
        }
        return after;
    }

    private static void requireLatest(Params params, String name, long current, Document before) {
        if (params.has(name) && params.whole(name, 0, Long.MAX_VALUE) != current) {
            throw new ServiceException(
                    ErrorKind.CONFLICT,
                    name + " is not the latest; the current version is " + before.version,
                    Map.of("current_version", Long.toString(before.version)));
        }
    }

    private static JsonNode load(MethodCall ask, Params params) {
        Scope scope = Scope.of(ask, params);
        JsonNode state = params.object("state").toNode();
        long version = params.whole("version", 0, Long.MAX_VALUE - 1);
        return commit(ask, scope, List.of(), before -> new Document(state, version, 0));
    }

    private static JsonNode commit(
            MethodCall ask, Scope scope, List<LeaseConditions.Fence> fences, UnaryOperator<Document> making) {
        Key key = scope.key();
        return ask.commit(
                view -> {
                    requireRunning(view, scope);
                    StoredEntry entry = view.find(key);
                    Document next = making.apply(Document.of(entry));
                    return MethodCall.propose(
                            List.of(Document.put(key, next.state, next.version)),
                            conditions(ask, scope, entry, fences));
                },
                done -> {
                    DocumentBuilder kept = MethodCall.written(done);
                    return scope.head()
                            .with("state", kept.node("state"))
                            .with("version", kept.number("version"))
                            .with("timestamp", done.wallMillis())
                            .toNode();
                });
    }

    private static void requireRunning(StateView view, Scope scope) {
        if (Keys.hasValue(view, Scope.paused(scope.home()))) {
            throw MethodCall.broken("guild " + scope.guildId() + " is paused");
        }
    }

    private static List<CommitCondition> conditions(
            MethodCall ask, Scope scope, @Nullable StoredEntry entry, List<LeaseConditions.Fence> fences) {
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(Keys.unchanged(scope.key(), entry));
        conditions.add(new CommitCondition.Absent(Scope.paused(scope.home())));
        conditions.addAll(LeaseConditions.conditions(ask, fences));
        return conditions;
    }

    /** The document is gone; its versions stay in the history, and can be fetched by time. */
    private static JsonNode remove(MethodCall ask, Params params) {
        Scope scope = Scope.of(ask, params);
        return ask.commitVoid(view -> {
            requireRunning(view, scope);
            StoredEntry entry = view.find(scope.key());
            return entry == null || entry.isTombstone()
                    ? MethodCall.answer(DocumentBuilder.NULL)
                    : MethodCall.propose(
                            List.of(new KeyOperation.Delete(scope.key())), conditions(ask, scope, entry, List.of()));
        });
    }
}
