package io.statehouse.node.agent.method;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.LivingTimeline;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of a method: its view of the state, its commit, its time. */
public final class MethodCall {
    /** What part of the caller's time is left for the answer. */
    private static final int WAIT_MARGIN = 10;

    /** The most bytes of documents that one call reads. */
    private static final long READ_BYTES_MAX = 32L << 20;

    private static final long VERSION_BITS = 0x4000L;
    private static final long VERSION_MASK = 0xF000L;
    private static final long VARIANT_BITS = 0x8000_0000_0000_0000L;
    private static final long VARIANT_MASK = 0xC000_0000_0000_0000L;

    private final Decisions decisions;
    private final Decisions.Asked asked;
    private final Clock clock;
    private final Supplier<TxnId> newIds;

    /** Of documents, in the look that is under way. */
    private long readBytes;

    public MethodCall(Decisions decisions, Decisions.Asked asked, Clock clock, Supplier<TxnId> newIds) {
        this.decisions = decisions;
        this.asked = asked;
        this.clock = clock;
        this.newIds = newIds;
    }

    /** The key of a document on a shelf of the namespace. */
    public Key key(DocumentAgent shelf, String name) {
        return agent(shelf.agentId()).key(name);
    }

    public Agent agent(String agentId) {
        return SharedAgents.agent(asked.timeline(), asked.namespace(), agentId);
    }

    public CallContext caller() {
        return asked.caller();
    }

    public String namespace() {
        return asked.namespace();
    }

    public TimelineId timeline() {
        return asked.timeline();
    }

    /** Fails where the namespace does not have the timeline of the call, which is not main. */
    public CompletableFuture<LivingTimeline> timelineFound() {
        return decisions.timeline(asked.caller(), asked.namespace(), asked.timeline());
    }

    /** Whether an effect on the world outside may be granted on the timeline of the call. Waits. */
    public boolean mayHaveEffects() {
        if (timeline().equals(TimelineId.MAIN)) {
            return true;
        }
        LivingTimeline timeline = await(timelineFound(), false);
        return !timeline.isWithoutEffects();
    }

    /** The name of the caller's token; empty = the node asks for none. */
    public String callerName() {
        return asked.caller().authority().name();
    }

    /** An id that a repetition of this call makes too; it looks like a random UUID. */
    public String newId() {
        byte[] hash = Sha256.of((asked.namespace() + "\n" + asked.txnId().value()).getBytes(StandardCharsets.UTF_8));
        ByteBuffer bytes = ByteBuffer.wrap(hash);
        long high = (bytes.getLong() & ~VERSION_MASK) | VERSION_BITS;
        long low = (bytes.getLong() & ~VARIANT_MASK) | VARIANT_BITS;
        return new UUID(high, low).toString();
    }

    /** Not before anything that the view holds was done. */
    public long nowMillis(StateView view) {
        return Math.max(clock.millis(), view.wallMillis());
    }

    public JsonNode read(Function<StateView, JsonNode> question) {
        return look(ReadPoint.NOW, question);
    }

    public <T> T look(ReadPoint point, Function<StateView, T> question) {
        return decisions.read(asked, point, looking(question));
    }

    /** Answers a question about a moment without waiting. */
    public CompletableFuture<MethodResult> begin(ReadPoint point, Function<StateView, JsonNode> question) {
        return decisions.begin(asked, point, looking(question)).thenApply(tree -> () -> tree);
    }

    /** What all members of the cluster know. */
    public int featureLevel() {
        return decisions.featureLevel();
    }

    /** This node's own time. */
    public long clockMillis() {
        return clock.millis();
    }

    private <T> Function<StateView, T> looking(Function<StateView, T> question) {
        return view -> {
            readBytes = 0;
            return question.apply(view);
        };
    }

    /** Commits what is proposed and answers the document that the first operation puts. */
    public JsonNode commitDoc(Function<StateView, Decisions.Step<JsonNode>> decide) {
        return commit(
                view -> switch (decide.apply(view)) {
                    case Decisions.Step.Answered<JsonNode> answered -> answered;
                    case Decisions.Step.Proposed<JsonNode> proposed ->
                        propose(proposed.operations(), withNew(proposed));
                },
                done -> done.value() == null ? DocumentBuilder.NULL : DocumentBuilder.node(done.value()));
    }

    /** Ids are derived from the call's, so one that is used again long after must not fall on the document of then. */
    private static List<CommitCondition> withNew(Decisions.Step.Proposed<JsonNode> proposed) {
        List<CommitCondition> conditions = new ArrayList<>(proposed.conditions());
        conditions.add(new CommitCondition.Absent(proposed.operations().get(0).key()));
        return conditions;
    }

    public JsonNode commitVoid(Function<StateView, Decisions.Step<JsonNode>> decide) {
        return commit(decide, done -> DocumentBuilder.NULL);
    }

    public JsonNode commit(
            Function<StateView, Decisions.Step<JsonNode>> decide, Function<Decisions.Done, JsonNode> answer) {
        return commit(decide, answer, (done, present) -> answer.apply(done));
    }

    /**
     * Commits what is proposed, and answers it.
     *
     * @param repeated the answer to a repetition, by what was done then and by the present
     */
    public JsonNode commit(
            Function<StateView, Decisions.Step<JsonNode>> decide,
            Function<Decisions.Done, JsonNode> answer,
            BiFunction<Decisions.Done, StateView, JsonNode> repeated) {
        return decisions.commit(asked, new Decisions.Decision<>(looking(decide), answer, repeated));
    }

    /** Commits on conditions alone. */
    public Decisions.Done commitBlind(List<KeyOperation> operations, List<CommitCondition> conditions) {
        return await(beginBlind(operations, conditions), true);
    }

    /** The same without waiting. */
    public CompletableFuture<Decisions.Done> beginBlind(
            List<KeyOperation> operations, List<CommitCondition> conditions) {
        return decisions.beginBlind(asked, operations, conditions);
    }

    /** Looks at the present of an agent unless nothing was written to it since a commit; null = no matter since when. */
    public <T> CompletableFuture<Decisions.News<T>> lookUnlessUnchanged(
            Agent agent, @Nullable Long since, Function<StateView, T> question) {
        return decisions.news(asked, agent, since == null ? null : new CommitTs(since), looking(question));
    }

    /** How the text of a key's value begins, also of one that is too large to be read whole. */
    public byte[] start(Key key, JsonBytes value, int bytesMax) {
        return decisions.start(key, value, bytesMax);
    }

    public <T> T await(CompletableFuture<T> begun, boolean isWrite) {
        return Decisions.await(asked.caller(), begun, isWrite);
    }

    /** An id for a step of this call that is committed by itself. */
    public MethodCall step(String name) {
        return under(new TxnId(asked.txnId().value() + "/" + name));
    }

    /** An id for a step that a repetition of this call does again. */
    public MethodCall anew() {
        return under(newIds.get());
    }

    /** Returns this call for writing to an agent that the caller names, which must not reach the reserved agents. */
    public MethodCall asClient() {
        return new MethodCall(decisions, asked.asClient(), clock, newIds);
    }

    private MethodCall under(TxnId id) {
        return new MethodCall(decisions, asked.under(id), clock, newIds);
    }

    /**
     * Until when to wait, in terms of {@link System#nanoTime}: as long as is asked, and not so long that the caller would have gone
     * before it is answered.
     */
    public long endOfWait(long waitMillis) {
        long left = asked.caller().timeLeft().toNanos();
        return System.nanoTime() + Math.min(Duration.ofMillis(waitMillis).toNanos(), left - left / WAIT_MARGIN);
    }

    /** Waits until a key has no value, but not beyond a time, and then for some seconds at most: the state must be looked at again. */
    public void awaitRemoval(Key key, long endNanos) {
        decisions.awaitRemoval(asked, key, Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    }

    /** The document that the first operation of a commit put. */
    public static DocumentBuilder written(Decisions.Done done) {
        return DocumentBuilder.parse(Objects.requireNonNull(done.value()));
    }

    public static Decisions.Step<JsonNode> propose(List<KeyOperation> operations, List<CommitCondition> conditions) {
        return new Decisions.Step.Proposed<>(operations, conditions);
    }

    public static Decisions.Step<JsonNode> answer(JsonNode answer) {
        return new Decisions.Step.Answered<>(answer);
    }

    /** The document that a key holds, within the bound of what one call reads; null = none. */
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

    public DocumentBuilder require(StateView view, DocumentAgent shelf, String id) {
        return require(view.find(key(shelf, id)), shelf, id);
    }

    /** The same of an entry that was read. */
    DocumentBuilder require(@Nullable StoredEntry entry, DocumentAgent shelf, String id) {
        DocumentBuilder found = document(entry);
        if (found == null) {
            throw notFound(shelf.thing(), id);
        }
        return found;
    }

    /** The documents of some ids, each read when it is asked for; those that are gone are passed over. */
    public Stream<DocumentBuilder> documents(StateView view, DocumentAgent shelf, Stream<String> ids) {
        return ids.map(id -> find(view, key(shelf, id))).filter(Objects::nonNull);
    }

    public static ServiceException notFound(String thing, String id) {
        return new ServiceException(
                ErrorKind.NOT_FOUND, "Not found: " + thing + " " + id + " not found", Map.of("thing", thing));
    }

    /** Refuses an effect on a timeline that was made without effects. */
    public static ServiceException withoutEffects(String tool) {
        return broken("tool " + tool + " has no known outcome, and the timeline was made without effects");
    }

    public static ServiceException broken(String rule) {
        return new ServiceException(ErrorKind.RULE_BROKEN, rule, Map.of());
    }
}
