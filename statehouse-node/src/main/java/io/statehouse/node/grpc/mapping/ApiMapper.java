package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.history.HistoryFilter;
import io.statehouse.node.history.HistoryQuery;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.EventFilter;
import io.statehouse.proto.v1.Point;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ReplayRequest;
import io.statehouse.proto.v1.SumBound;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WriteRequest;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.journal.JournalQuery;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts requests to commands; an invalid field is refused with its name. */
public final class ApiMapper {
    private final JsonGuard guard;
    private final StructJson structs;

    public ApiMapper(int jsonDepthMax) {
        this.guard = new JsonGuard(jsonDepthMax);
        this.structs = new StructJson(jsonDepthMax);
    }

    public static String namespace(String name) {
        return name.isEmpty() ? Agent.DEFAULT_NAMESPACE : name;
    }

    /** Converts a wire timeline number, rejecting unsigned values that do not fit in an int. */
    public static TimelineId timeline(int number) {
        if (number < 0) {
            throw Refusals.invalid("timeline", "there is no timeline " + Integer.toUnsignedLong(number));
        }
        return number == 0 ? TimelineId.MAIN : new TimelineId(number);
    }

    static Agent agent(int timeline, String namespace, String agentId) {
        return SharedAgents.agent(timeline(timeline), namespace(namespace), agentId);
    }

    public static Key key(int timeline, String namespace, String agentId, String name) {
        return agent(timeline, namespace, agentId).key(name);
    }

    /** Returns the requested transaction timeout, or null if none is set. */
    public static @Nullable Duration timeout(BeginTransactionRequest request) {
        if (!request.hasTimeoutMs() || request.getTimeoutMs() == 0) {
            return null;
        }
        return Duration.ofMillis(unsigned(request.getTimeoutMs()));
    }

    /** A Write without a value means an empty object. */
    public JsonBytes value(WriteRequest request) {
        if (!request.hasJson()) {
            return structs.toJson(request.getValue());
        }
        if (request.hasValue()) {
            throw Refusals.invalid("json", "cannot be combined with value");
        }
        return json("json", request.getJson());
    }

    private JsonBytes json(String field, ByteString utf8) {
        return guard.check(field, utf8.toByteArray());
    }

    public CommitTransaction transaction(CommitRequest request) {
        return transaction(new TxnId(request.getTxnId()), request.getTransaction());
    }

    public CommitTransaction transaction(TxnId id, Transaction transaction) {
        return new CommitTransaction(
                id,
                each(transaction.getOperationsList(), this::operation),
                each(transaction.getConditionsList(), ApiMapper::condition),
                each(transaction.getReadSetList(), ApiMapper::readRecord),
                origin(transaction.getOrigin()));
    }

    /** Maps a list. Avoids a stream for the common sizes 0 and 1, where it would cost more than the mapping. */
    private static <W, T> List<T> each(List<W> wire, Function<W, T> meaning) {
        return switch (wire.size()) {
            case 0 -> List.of();
            case 1 -> List.of(meaning.apply(wire.getFirst()));
            default -> wire.stream().map(meaning).toList();
        };
    }

    private KeyOperation operation(TransactionOperation operation) {
        Key key = key(operation.getTimeline(), operation.getNamespace(), operation.getAgentId(), operation.getKey());
        return switch (operation.getActionCase()) {
            case JSON -> new KeyOperation.Put(key, json("json", operation.getJson()), lifetime(operation));
            case VALUE -> new KeyOperation.Put(key, structs.toJson(operation.getValue()), lifetime(operation));
            case APPEND -> new KeyOperation.Append(key, json("append", operation.getAppend()), lifetime(operation));
            case ADD -> edit(key, KeyOperation.Change.ADD, "add", operation);
            case MERGE_PATCH -> edit(key, KeyOperation.Change.MERGE_PATCH, "merge_patch", operation);
            case JSON_PATCH -> edit(key, KeyOperation.Change.JSON_PATCH, "json_patch", operation);
            case DELETE -> new KeyOperation.Delete(key);
            case DATA -> new KeyOperation.Put(key, DataUrl.toJson(operation.getData()), lifetime(operation));
            case PUT_IF_ABSENT ->
                new KeyOperation.PutIfAbsent(key, content(operation.getPutIfAbsent()), lifetime(operation));
            case TOUCH -> new KeyOperation.Touch(key, lifetime(operation));
            case PARTS -> new KeyOperation.Put(key, PartsMapper.value(operation.getParts()), lifetime(operation));
            case APPEND_PARTS ->
                new KeyOperation.Append(key, PartsMapper.value(operation.getAppendParts()), lifetime(operation));
            case DELETE_PREFIX -> new KeyOperation.DeletePrefix(key.agent(), key.name());
            case ACTION_NOT_SET -> throw Refusals.invalid("operations", "an operation has no action");
        };
    }

    private JsonBytes content(PutIfAbsent put) {
        return switch (put.getContentCase()) {
            case JSON -> json("put_if_absent.json", put.getJson());
            case VALUE -> structs.toJson(put.getValue());
            case DATA -> DataUrl.toJson(put.getData());
            case PARTS -> PartsMapper.value(put.getParts());
            case CONTENT_NOT_SET -> throw Refusals.invalid("put_if_absent", "requires a value");
        };
    }

    private KeyOperation edit(Key key, KeyOperation.Change change, String field, TransactionOperation operation) {
        if (operation.hasExpiresMs() || operation.getTtlMs() != 0) {
            throw Refusals.invalid("ttl_ms", "an edit cannot change the expiry time of a value");
        }
        ByteString argument = switch (change) {
            case ADD -> operation.getAdd();
            case MERGE_PATCH -> operation.getMergePatch();
            case JSON_PATCH -> operation.getJsonPatch();
        };
        return new KeyOperation.Edit(key, change, json(field, argument));
    }

    private static Lifetime lifetime(TransactionOperation operation) {
        if (operation.hasExpiresMs() && operation.getTtlMs() != 0) {
            throw Refusals.invalid("expires_ms", "cannot be combined with ttl_ms");
        }
        if (operation.hasExpiresMs()) {
            return new Lifetime.Until(operation.getExpiresMs());
        }
        return operation.getTtlMs() == 0 ? new Lifetime.Unbounded() : new Lifetime.Lasting(operation.getTtlMs());
    }

    private static CommitCondition condition(io.statehouse.proto.v1.Condition condition) {
        Key key = key(condition.getTimeline(), condition.getNamespace(), condition.getAgentId(), condition.getKey());
        return switch (condition.getRequirementCase()) {
            case VERSION_EQUALS -> new CommitCondition.VersionEquals(key, unsigned(condition.getVersionEquals()));
            case EXISTS -> condition.getExists() ? new CommitCondition.Exists(key) : new CommitCondition.Absent(key);
            case UNCHANGED_SINCE -> new CommitCondition.UnchangedSince(key, commitTs(condition.getUnchangedSince()));
            case SUM_AT_MOST -> sumAtMost(key, condition.getSumAtMost());
            case AGENT_UNCHANGED_SINCE -> {
                if (!key.name().isEmpty()) {
                    throw Refusals.invalid("conditions", "agent_unchanged_since cannot be combined with a key");
                }
                yield new CommitCondition.AgentUnchangedSince(
                        key.agent(), commitTs(condition.getAgentUnchangedSince()));
            }
            case REQUIREMENT_NOT_SET -> throw Refusals.invalid("conditions", "a condition has no requirement");
        };
    }

    private static CommitCondition sumAtMost(Key key, SumBound bound) {
        try {
            return new CommitCondition.SumAtMost(key, bound.getFieldsList(), bound.getMax());
        } catch (IllegalArgumentException e) {
            throw Refusals.invalid("conditions", String.valueOf(e.getMessage()));
        }
    }

    private static RecordedRead readRecord(io.statehouse.proto.v1.ReadRecord read) {
        return new RecordedRead(
                key(read.getTimeline(), read.getNamespace(), read.getAgentId(), read.getKey()),
                unsigned(read.getVersion()));
    }

    public static CommitOrigin origin(io.statehouse.proto.v1.Origin origin) {
        return new CommitOrigin(origin.getActor(), origin.getTraceId(), labels(origin.getLabelsList()));
    }

    private static List<CommitOrigin.Label> labels(List<io.statehouse.proto.v1.Label> labels) {
        return each(labels, label -> new CommitOrigin.Label(label.getName(), label.getValue()));
    }

    /** Returns the read point for a call that supports only the main timeline. */
    static ReadPoint readPoint(ReadOptions options) {
        requireMain(options);
        return readPointOnTimeline(options);
    }

    /** Rejects a timeline option, because a call that ignored it would silently read the main timeline. */
    private static void requireMain(ReadOptions options) {
        if (options.getTimeline() != 0) {
            throw Refusals.invalid("options.timeline", "this call supports only the main timeline");
        }
    }

    /** Returns the read point for a call that supports the timeline option. */
    static ReadPoint readPointOnTimeline(ReadOptions options) {
        ReadPoint.Moment moment = switch (options.getAtCase()) {
            case COMMIT_TS -> new ReadPoint.Moment.AtCommit(commitTs(options.getCommitTs()));
            case WALL_TIME_MS -> new ReadPoint.Moment.AtWall(options.getWallTimeMs());
            case AT_NOT_SET -> new ReadPoint.Moment.Present();
        };
        return new ReadPoint(freshnessOnTimeline(options), moment);
    }

    /** Returns the freshness for a call that reads only the main timeline or takes its timeline from another field. */
    public static ReadPoint.Freshness freshness(ReadOptions options) {
        requireMain(options);
        return freshnessOnTimeline(options);
    }

    /** Returns the freshness for a call that supports the timeline option. */
    public static ReadPoint.Freshness freshnessOnTimeline(ReadOptions options) {
        return switch (options.getConsistency()) {
            case CONSISTENCY_LINEARIZABLE -> new ReadPoint.Freshness.Linearizable();
            case CONSISTENCY_AT_LEAST -> new ReadPoint.Freshness.AtLeast(commitTs(options.getAtLeastCommitTs()));
            case CONSISTENCY_LOCAL -> new ReadPoint.Freshness.Local();
            case UNRECOGNIZED -> throw Refusals.invalid("options.consistency", "unknown");
        };
    }

    public static ReadPoint.Moment moment(Point point) {
        return switch (point.getAtCase()) {
            case COMMIT_TS -> new ReadPoint.Moment.AtCommit(commitTs(point.getCommitTs()));
            case WALL_TIME_MS -> new ReadPoint.Moment.AtWall(point.getWallTimeMs());
            case AT_NOT_SET -> new ReadPoint.Moment.Present();
        };
    }

    public static HistoryQuery history(ReplayRequest request) {
        return new HistoryQuery(
                scope(request),
                request.hasStartTs() ? commitTs(request.getStartTs()) : CommitTs.ZERO,
                request.hasEndTs() ? commitTs(request.getEndTs()) : HistoryQuery.UNBOUNDED,
                request.getReverse(),
                request.getLimit() == 0 ? Long.MAX_VALUE : unsigned(request.getLimit()),
                filter(request.getFilter()),
                readPointOnTimeline(request.getOptions()));
    }

    private static JournalQuery.Scope scope(ReplayRequest request) {
        if (request.getAllNamespaces()) {
            if (!request.getNamespace().isEmpty() || !request.getAgentId().isEmpty() || request.getAllAgents()) {
                throw Refusals.invalid("all_namespaces", "cannot be combined with namespace, agent_id or all_agents");
            }
            requireMain(request.getOptions());
            return new JournalQuery.Scope.Whole(true);
        }
        int timeline = request.getOptions().getTimeline();
        if (!request.getAllAgents()) {
            return new JournalQuery.Scope.OfAgent(agent(timeline, request.getNamespace(), request.getAgentId()));
        }
        if (!request.getAgentId().isEmpty()) {
            throw Refusals.invalid("agent_id", "cannot be combined with all_agents");
        }
        return scope(timeline, request.getNamespace(), "");
    }

    /** Returns the scope of one agent, or of the whole namespace if the agent id is empty. */
    public static JournalQuery.Scope scope(int timeline, String namespace, String agentId) {
        return agentId.isEmpty()
                ? new JournalQuery.Scope.OfNamespace(timeline(timeline), namespace(namespace))
                : new JournalQuery.Scope.OfAgent(agent(timeline, namespace, agentId));
    }

    /** Returns the commit at which a watch starts, or null to start at the next commit. */
    public static @Nullable CommitTs start(WatchRequest request) {
        return request.hasStartTs() ? commitTs(Math.max(1, unsigned(request.getStartTs()))) : null;
    }

    public static HistoryFilter filter(EventFilter filter) {
        HistoryFilter.Kind kind = switch (filter.getKind()) {
            case OPERATION_KIND_UNSPECIFIED -> HistoryFilter.Kind.ANY;
            case OPERATION_KIND_PUT -> HistoryFilter.Kind.PUTS;
            case OPERATION_KIND_DELETE -> HistoryFilter.Kind.DELETES;
            case OPERATION_KIND_EXPIRY -> HistoryFilter.Kind.EXPIRIES;
            case UNRECOGNIZED -> throw Refusals.invalid("filter.kind", "unknown");
        };
        return new HistoryFilter(
                filter.getKeyPrefix(),
                kind,
                labels(filter.getLabelsList()),
                filter.getActor(),
                filter.hasFromWallTimeMs() ? filter.getFromWallTimeMs() : Long.MIN_VALUE,
                filter.hasToWallTimeMs() ? filter.getToWallTimeMs() : Long.MAX_VALUE);
    }

    private static CommitTs commitTs(long value) {
        return new CommitTs(unsigned(value));
    }

    /** Converts an unsigned 64-bit wire value, saturating at Long.MAX_VALUE. */
    public static long unsigned(long value) {
        return value < 0 ? Long.MAX_VALUE : value;
    }
}
