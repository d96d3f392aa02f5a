package io.statehouse.node.agent.method;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.IndexRule;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.StateView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The context of one method call: its reads, its commits and its deadline. */
public final class MethodCall implements Keyspace {
    private static final long INDEXING_MILLIS = 1_000;

    /** A wait reserves the caller's remaining time divided by this number for the response. */
    private static final int WAIT_MARGIN = 10;

    /** The limit on the bytes of documents in one read. */
    public static final long READ_BYTES_MAX = 32L << 20;

    private static final long VERSION_BITS = 0x4000L;
    private static final long VERSION_MASK = 0xF000L;
    private static final long VARIANT_BITS = 0x8000_0000_0000_0000L;
    private static final long VARIANT_MASK = 0xC000_0000_0000_0000L;

    private final Decisions decisions;
    private final Committer committer;
    private final Decisions.Request request;
    private final Clock clock;
    private final Supplier<TxnId> newIds;
    private final long responseBytesMax;

    /** The bytes of documents that the current read has loaded. */
    private long readBytes;

    public MethodCall(
            Decisions decisions,
            Decisions.Request request,
            Clock clock,
            Supplier<TxnId> newIds,
            long responseBytesMax) {
        this(decisions, decisions::commit, request, clock, newIds, responseBytesMax);
    }

    private MethodCall(
            Decisions decisions,
            Committer committer,
            Decisions.Request request,
            Clock clock,
            Supplier<TxnId> newIds,
            long responseBytesMax) {
        this.decisions = decisions;
        this.committer = committer;
        this.request = request;
        this.clock = clock;
        this.newIds = newIds;
        this.responseBytesMax = responseBytesMax;
    }

    public Key key(DocumentAgent agent, String name) {
        return agent(agent.agentId()).key(name);
    }

    public TxnId txnId() {
        return request.txnId();
    }

    /** See {@link Decisions#requireId}. */
    public void requireId(String field, String id) {
        decisions.requireId(field, id);
    }

    public CallContext caller() {
        return request.caller();
    }

    /** Returns the size of the largest response that the caller's transport can carry. */
    public long responseBytesMax() {
        return responseBytesMax;
    }

    @Override
    public String namespace() {
        return request.namespace();
    }

    @Override
    public TimelineId timeline() {
        return request.timeline();
    }

    /** Looks up the call's timeline, which must not be main. The future fails if it does not exist. */
    public CompletableFuture<LiveTimeline> timelineFound() {
        return decisions.timeline(request.caller(), request.namespace(), request.timeline());
    }

    /** Returns the name of the call's timeline. Blocks. */
    public String timelineName() {
        return timeline().equals(TimelineId.MAIN)
                ? CreateTimeline.MAIN
                : await(timelineFound(), false).name();
    }

    /** Returns whether the call's timeline allows side effects. Blocks. */
    public boolean mayHaveEffects() {
        if (timeline().equals(TimelineId.MAIN)) {
            return true;
        }
        LiveTimeline timeline = await(timelineFound(), false);
        return !timeline.isWithoutEffects();
    }

    /** Returns the name of the caller's token or of the verified person, or an empty string if the node requires none. */
    public String callerName() {
        return request.caller().authority().name();
    }

    public CallerRights rights() {
        return new CallerRights(decisions.policy(), request.caller(), request.namespace());
    }

    /** Returns a UUID that is derived from the transaction id, so that a retry gets the same one. */
    public String newId() {
        byte[] hash =
                Sha256.of((request.namespace() + "\n" + request.txnId().value()).getBytes(StandardCharsets.UTF_8));
        ByteBuffer bytes = ByteBuffer.wrap(hash);
        long high = (bytes.getLong() & ~VERSION_MASK) | VERSION_BITS;
        long low = (bytes.getLong() & ~VARIANT_MASK) | VARIANT_BITS;
        return new UUID(high, low).toString();
    }

    /** Runs a linearizable read. */
    public <T> T read(Function<StateView, T> question) {
        return query(ReadPoint.NOW, question);
    }

    public <T> T query(ReadPoint point, Function<StateView, T> question) {
        return await(begin(point, question), false);
    }

    /** Starts a read without blocking. */
    public <T> CompletableFuture<T> begin(ReadPoint point, Function<StateView, T> question) {
        return decisions.begin(request, point, reader(question));
    }

    public boolean isNodeStopping() {
        return decisions.isStopping();
    }

    /** Returns the feature level that the cluster uses. */
    public int featureLevel() {
        return decisions.featureLevel();
    }

    /** Returns whether a transaction would be within this node's limits. */
    public boolean fits(List<KeyOperation> operations, int conditions) {
        return decisions.fits(operations, conditions);
    }

    @Override
    public long clockMillis() {
        return clock.millis();
    }

    private <T> Function<StateView, T> reader(Function<StateView, T> question) {
        return view -> {
            readBytes = 0;
            return question.apply(view);
        };
    }

    /** Commits a new document, which the first operation puts, and returns it. */
    public JsonNode commitDoc(Function<StateView, Decisions.Step<JsonNode>> decide) {
        return commit(
                view -> switch (decide.apply(view)) {
                    case Decisions.Step.Answered<JsonNode> completed -> completed;
                    case Decisions.Step.Proposed<JsonNode> proposed ->
                        propose(proposed.operations(), withNew(proposed));
                },
                done -> done.value() == null ? DocumentBuilder.NULL : DocumentBuilder.node(done.value()));
    }

    /** Document ids derive from the transaction id, so reusing that id much later must not overwrite the old document. */
    private static List<CommitCondition> withNew(Decisions.Step.Proposed<JsonNode> proposed) {
        List<CommitCondition> conditions = new ArrayList<>(proposed.conditions());
        conditions.add(new CommitCondition.Absent(proposed.operations().get(0).key()));
        return conditions;
    }

    public JsonNode commitVoid(Function<StateView, Decisions.Step<JsonNode>> decide) {
        return commit(decide, done -> DocumentBuilder.NULL);
    }

    /** Commits for a method without a result. */
    public None commit(Function<StateView, Decisions.Step<None>> decide) {
        return commit(decide, done -> None.NULL);
    }

    public <T> T commit(Function<StateView, Decisions.Step<T>> decide, Function<Decisions.Done, T> result) {
        return commit(decide, result, (done, present) -> result.apply(done));
    }

    /**
     * Reads, decides and commits, starting over after a conflict.
     *
     * @param result builds the result from the commit
     * @param repeated builds the result for a retry, from the original commit and the current state
     */
    public <T> T commit(
            Function<StateView, Decisions.Step<T>> decide,
            Function<Decisions.Done, T> result,
            BiFunction<Decisions.Done, StateView, T> repeated) {
        return committer.commit(request, new Decisions.Decision<>(reader(decide), result, repeated));
    }

    /** Commits without reading first. A retry must have the same operations and conditions. */
    public Decisions.Done commitBlind(List<KeyOperation> operations, List<CommitCondition> conditions) {
        return await(beginBlind(operations, conditions), true);
    }

    /** Like {@link #commitBlind}, without blocking. */
    public CompletableFuture<Decisions.Done> beginBlind(
            List<KeyOperation> operations, List<CommitCondition> conditions) {
        return decisions.beginBlind(request, operations, conditions);
    }

    /** Reads an agent, unless it is unchanged since the given commit. With {@code since} null, always reads. */
    public <T> CompletableFuture<Decisions.ConditionalRead<T>> readUnlessUnchanged(
            Agent agent, @Nullable Long since, Function<StateView, T> question) {
        return decisions.readIfChanged(request, agent, since == null ? null : new CommitTs(since), reader(question));
    }

    /** Like {@link Decisions#indexed}, after a read barrier. It works for about a second at most. */
    public ListPage<String> indexed(IndexRule rule, @Nullable String after, int max) {
        var _ = read(StateView::at);
        return decisions.indexed(rule, after, max, endOfWait(INDEXING_MILLIS));
    }

    /** See {@link Decisions#changedKeys}. */
    public Optional<List<Key>> changedKeys(Agent agent, CommitTs since) {
        return decisions.changedKeys(request, agent, since);
    }

    /** Returns the first bytes of a value, even of one that is stored in parts. */
    public byte[] start(Key key, JsonBytes value, int bytesMax) {
        return decisions.start(key, value, bytesMax);
    }

    public <T> T await(CompletableFuture<T> begun, boolean isWrite) {
        return decisions.await(request.caller(), begun, isWrite);
    }

    /** See {@link Decisions#refusal}. */
    public ServiceException refusal(Throwable failure) {
        return decisions.refusal(failure);
    }

    /** Returns this call under an id for a separate commit, which a retry finds instead of repeating it. */
    public MethodCall step(String name) {
        return under(new TxnId(request.txnId().value() + "/" + name));
    }

    /** Returns this call under a random id, for a separate commit that a retry makes again. */
    public MethodCall withNewId() {
        return under(newIds.get());
    }

    /** Returns this call for writing to an agent that the caller names, which must not reach the reserved agents. */
    public MethodCall asClient() {
        return new MethodCall(decisions, committer, request.asClient(), clock, newIds, responseBytesMax);
    }

    /** Returns this call with commits that are labeled with a session. */
    public MethodCall inSession(String sessionId) {
        return new MethodCall(decisions, committer, request.inSession(sessionId), clock, newIds, responseBytesMax);
    }

    /** Returns this call with its decisions passed to a committer other than the node's. */
    public MethodCall committedBy(Committer other) {
        return new MethodCall(decisions, other, request, clock, newIds, responseBytesMax);
    }

    /** Commits a decision, like {@link Decisions#commit}. */
    public interface Committer {
        <T> T commit(Decisions.Request request, Decisions.Decision<T> decision);
    }

    private MethodCall under(TxnId id) {
        return new MethodCall(decisions, committer, request.under(id), clock, newIds, responseBytesMax);
    }

    /** Returns the end of a wait as a {@link System#nanoTime}, shortened so that the response precedes the caller's deadline. */
    public long endOfWait(long waitMillis) {
        long left = request.caller().timeLeft().toNanos();
        return System.nanoTime() + Math.min(Duration.ofMillis(waitMillis).toNanos(), left - left / WAIT_MARGIN);
    }

    /** Waits until a key has no value, up to the given time. It may return early, so the caller must read again. */
    public void awaitRemoval(Key key, long endNanos) {
        decisions.awaitRemoval(request, key, Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    }

    /** Returns the document that the first operation of a commit put. */
    public static DocumentBuilder written(Decisions.Done done) {
        return DocumentBuilder.parse(Objects.requireNonNull(done.value()));
    }

    public static <T> Decisions.Step<T> propose(List<KeyOperation> operations, List<CommitCondition> conditions) {
        return new Decisions.Step.Proposed<>(operations, conditions);
    }

    public static <T> Decisions.Step<T> answer(T result) {
        return new Decisions.Step.Answered<>(result);
    }

    /** Returns a key's document, or null. It counts toward the limit on bytes read. */
    public @Nullable DocumentBuilder find(StateView view, Key key) {
        return document(view.find(key));
    }

    private @Nullable DocumentBuilder document(@Nullable StoredEntry entry) {
        JsonBytes value = entry == null ? null : entry.value();
        if (value == null) {
            return null;
        }
        readBytes += value.length();
        if (readBytes > READ_BYTES_MAX) {
            throw Refusals.limitExceeded("readBytesMax", READ_BYTES_MAX, readBytes);
        }
        return DocumentBuilder.parse(value);
    }

    public DocumentBuilder require(StateView view, DocumentAgent agent, String id) {
        return require(view.find(key(agent, id)), agent, id);
    }

    DocumentBuilder require(@Nullable StoredEntry entry, DocumentAgent agent, String id) {
        DocumentBuilder found = document(entry);
        if (found == null) {
            throw notFound(agent.documentType(), id);
        }
        return found;
    }

    /** Lazily loads the documents with these ids, skipping deleted ones. */
    public Stream<DocumentBuilder> documents(StateView view, DocumentAgent agent, Stream<String> ids) {
        return ids.map(id -> find(view, key(agent, id))).filter(Objects::nonNull);
    }

    public static ServiceException notFound(String thing, String id) {
        return new ServiceException(
                ErrorKind.NOT_FOUND, "Not found: " + thing + " " + id + " not found", Map.of("thing", thing));
    }

    /** Returns the error for a side effect on a timeline that was created without them. */
    public static ServiceException withoutEffects(String tool) {
        return ruleBroken("tool " + tool + " has no recorded outcome, and the timeline was created without effects");
    }

    /** Returns RULE_BROKEN with a detail {@code reason} that programs can test. */
    public static ServiceException ruleBroken(String rule, String reason) {
        return new ServiceException(ErrorKind.RULE_BROKEN, rule, Map.of("reason", reason));
    }

    public static ServiceException ruleBroken(String rule) {
        return new ServiceException(ErrorKind.RULE_BROKEN, rule, Map.of());
    }
}
