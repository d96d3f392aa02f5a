package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.totals.IndexedRun;
import io.statehouse.proto.agent.HoldContract.HoldInfo;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.proto.agent.RunLifecycleContract.OnMessage;
import io.statehouse.proto.agent.RunLifecycleContract.RunCancellation;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunSpec;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.RunLifecycleContract.SupersedeScope;
import io.statehouse.proto.agent.Word;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.RestoreMark;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored record of a run, in the agent of its session.
 *
 * <p>It edits the stored document in place, so members that a newer release wrote survive a rolling upgrade. The context
 * and the settings have keys of their own, because the record is written again by every attempt.
 */
public final class StoredRun {
    /** The label that names the person for whom a run acts. */
    public static final String USER_LABEL = "user";

    private static final int ERROR_CHARS_MAX = 4_096;

    private static final int INPUT_MESSAGES_MAX = 16;

    private static final String INPUT_MESSAGES = "input_messages";
    private static final String HANDED_BACK = "handed_back";
    private static final String HELD_BY = "held_by";
    private static final String RESTORES = "restores";
    private static final String QUEUE = "queue";
    private static final String SERVED = "served";
    private static final String ACTIVE = "active_ms";
    private static final String ACTIVE_SINCE = "active_since_ms";

    private final DocumentBuilder document;

    /** The document of the run's session; null if the run's first commit creates it. */
    private final @Nullable StoredEntry session;

    /** Null for a record whose session is being created or deleted. */
    private final @Nullable EventKeys keys;

    private StoredRun(@Nullable EventKeys keys, @Nullable StoredEntry session, DocumentBuilder document) {
        this.keys = keys;
        this.session = session;
        this.document = document;
    }

    /**
     * Returns a run that has had no attempt yet.
     *
     * @param order sorts the runs of a session by their start
     */
    public static StoredRun create(
            StateView view, EventKeys keys, String id, RunSpec spec, long order, long nowMillis) {
        var run = new StoredRun(
                keys,
                view.find(keys.session()),
                DocumentBuilder.empty()
                        .with("id", id)
                        .with("agent", Objects.requireNonNullElse(spec.agent(), ""))
                        .with("labels", SessionDocuments.labels(spec.labels()))
                        .with("version", spec.version())
                        .with("input", spec.input())
                        .with("history", spec.history())
                        .with("instructions", spec.instructions())
                        .with("order", order)
                        .with("events_before", Keys.version(view, keys.events()))
                        .with("started_at", DocumentBuilder.time(nowMillis)));
        run.declare(spec);
        return run;
    }

    private void declare(RunSpec spec) {
        if (spec.entry() != null) {
            document.with("entry", spec.entry()).with("is_inferred", Defaults.isTrue(spec.isInferred()));
        }
        if (spec.inputMessages() != null) {
            document.with(
                    INPUT_MESSAGES,
                    DocumentBuilder.strings(spec.inputMessages().reversed().stream()
                            .distinct()
                            .limit(INPUT_MESSAGES_MAX)
                            .toList()
                            .reversed()));
        }
        if (spec.request() != null) {
            document.with("request", spec.request());
        }
        if (spec.settings() != null) {
            document.with("has_settings", true);
        }
    }

    /** Returns a run by its id, or null if it or its session does not exist. */
    public static @Nullable StoredRun find(StateView view, EventKeys keys, String id) {
        return byHash(view, keys, EventKeys.hash(id));
    }

    /** Like {@link #find}, given the {@link #hash} of the id. */
    public static @Nullable StoredRun byHash(StateView view, EventKeys keys, String hash) {
        DocumentBuilder document = Keys.document(view, keys.run(hash));
        StoredEntry session = document == null ? null : view.find(keys.session());
        return document == null || session == null || session.isTombstone()
                ? null
                : new StoredRun(keys, session, document);
    }

    /** Returns whether a run exists or, without an id, its session. An erasure finds only the records of those that do. */
    public static boolean exists(Keyspace space, StateView view, String sessionId, @Nullable String id) {
        EventKeys keys = EventKeys.of(space, sessionId);
        return id == null ? Keys.hasValue(view, keys.session()) : find(view, keys, id) != null;
    }

    /** Wraps a record whose session is being created or deleted. */
    static StoredRun withoutSession(DocumentBuilder document) {
        return new StoredRun(null, null, document);
    }

    /** Returns the key that exists for as long as a worker sends heartbeats. */
    public static Key leaseKey(Keyspace call, String worker) {
        return call.agent(ReservedKeys.WORKERS).key(EventKeys.hash(worker));
    }

    public String id() {
        return document.text("id");
    }

    public String hash() {
        return EventKeys.hash(id());
    }

    /** Returns the agent, or an empty string if a resume for any agent started the run. */
    public String agent() {
        return document.text("agent");
    }

    public Map<String, String> labels() {
        return document.object("labels").texts();
    }

    /** Returns the run's labels, and those of its session that it does not override. */
    public Map<String, String> effectiveLabels() {
        DocumentBuilder stored = Keys.document(session);
        Map<String, String> all = new LinkedHashMap<>(
                stored == null ? Map.of() : stored.object("labels").texts());
        all.putAll(labels());
        return all;
    }

    public @Nullable String user() {
        return document.object("labels").optionalText(USER_LABEL);
    }

    public @Nullable String input() {
        return document.optionalText("input");
    }

    /**
     * Returns whether an invocation has the run's input. A framework keeps a message that got no answer, so the next request has
     * that message too, although its caller has sent only the last one.
     */
    public boolean hasInputOf(RunSpec spec) {
        List<String> own = strings(INPUT_MESSAGES);
        List<String> sent = Defaults.orEmpty(spec.inputMessages());
        return (spec.input() != null && spec.input().equals(input()))
                || (!own.isEmpty() && !sent.isEmpty() && own.getLast().equals(sent.getLast()) && own.containsAll(sent));
    }

    /** Returns the digest of the caller's input, to which the id is bound. */
    public @Nullable String request() {
        return document.optionalText("request");
    }

    public @Nullable String entry() {
        return document.optionalText("entry");
    }

    /** Returns whether an invocation may continue the run: the run declared no entry point, or the invocation's. */
    public boolean admits(RunSpec spec) {
        return !isDeclared() || Objects.equals(entry(), spec.entry());
    }

    /** Returns whether the program has named the run's entry point. */
    public boolean isDeclared() {
        return entry() != null && !document.flag("is_inferred");
    }

    /** Returns whether the run's input was delivered again after it had completed. Such attempts may have no effect. */
    public boolean isRedelivered() {
        return document.flag("is_redelivered");
    }

    public void markRedelivered() {
        document.with("is_redelivered", true);
    }

    /** Notes that the current attempt has failed, because of the safe errors of these steps if there are any. */
    public void noteFailure(List<String> unhandled) {
        document.with("failed_attempt", attempt())
                .with(
                        "unhandled",
                        DocumentBuilder.strings(
                                unhandled.stream().map(EventKeys::hash).toList()));
    }

    /** Returns the number of the latest attempt that has failed, or 0. */
    public long failedAttempt() {
        return document.number("failed_attempt");
    }

    /** Returns whether that attempt failed because of a step's safe error. */
    public boolean hasFailedAt(String step) {
        return strings("unhandled").contains(EventKeys.hash(step));
    }

    public boolean hasSettings() {
        return document.flag("has_settings");
    }

    public @Nullable String history() {
        return document.optionalText("history");
    }

    public @Nullable String instructions() {
        return document.optionalText("instructions");
    }

    public @Nullable String version() {
        return document.optionalText("version");
    }

    /** Returns whether an id names the run of a subagent that has outlived its caller's. */
    public static boolean isBackground(String id) {
        return id.startsWith(RunLifecycleContract.BACKGROUND_PREFIX);
    }

    public long order() {
        return document.number("order");
    }

    public String startedAt() {
        return document.text("started_at");
    }

    /** Returns the run's position in the index of all runs. */
    public String position(String sessionId) {
        return IndexedRun.position(Instant.parse(startedAt()).toEpochMilli(), sessionId, hash());
    }

    /** Returns how long workers have owned the run. A running attempt counts up to the given time. */
    public long activeMillis(long untilMillis) {
        long running = document.has(ACTIVE_SINCE) ? untilMillis - document.number(ACTIVE_SINCE) : 0;
        return document.number(ACTIVE) + Math.max(0, running);
    }

    /** Ends the running attempt's share of {@link #activeMillis}. */
    public void stopClock(long atMillis) {
        document.with(ACTIVE, activeMillis(atMillis)).with(ACTIVE_SINCE, DocumentBuilder.NULL);
    }

    public long eventsBefore() {
        return document.number("events_before");
    }

    public long attempt() {
        return document.number("attempt");
    }

    public String worker() {
        return document.text("worker");
    }

    /** Returns the token of the latest attempt. */
    public String invocation() {
        return document.text("invocation");
    }

    /** Returns the stored status, which is never ready, abandoned or parked. An unrecognized one counts as failed. */
    public RunStatus status() {
        return Objects.requireNonNullElse(Word.find(RunStatus.class, document.text("status")), RunStatus.FAILED);
    }

    /** Returns the status from which the latest attempt acquired the run, or null for the first. */
    public @Nullable RunStatus previous() {
        return Word.find(RunStatus.class, document.text("previous"));
    }

    public boolean isUnfinished() {
        return status() == RunStatus.RUNNING || status() == RunStatus.PAUSED;
    }

    /** Returns whether this attempt owns the run. That needs no lease: it ends when another attempt takes over. */
    public boolean isOwnedBy(String invocation) {
        return status() == RunStatus.RUNNING && invocation().equals(invocation);
    }

    /** Returns whether the run is running without a lease. A copy that a fork or a merge made has no worker. */
    public boolean isAbandoned(Keyspace call, StateView view) {
        return status() == RunStatus.RUNNING && !hasLease(call, view);
    }

    /** Returns whether the worker that owned or awaited the run last is alive. */
    public boolean hasLease(Keyspace call, StateView view) {
        return isOn(call) && Keys.hasValue(view, leaseKey(call, worker()));
    }

    /** Returns whether the run waits for its first attempt. */
    public boolean isQueued() {
        return status() == RunStatus.PAUSED && attempt() == 0;
    }

    /** Returns whether the run was described before its predecessor had ended, so that its digests may be outdated. */
    public boolean wasQueued() {
        return document.has(QUEUE);
    }

    /** Returns whether a queued run waits for paused and parked runs, instead of superseding them. */
    public boolean waitsForPauses() {
        return document.object(QUEUE).flag("waits_for_pauses");
    }

    public boolean waitsForAllAgents() {
        return document.object(QUEUE).flag("waits_for_all_agents");
    }

    /** Queues the run, or gives a queued one to another caller. */
    public void enqueue(MethodCall call, RunSpec spec, String worker, String invocation, long nowMillis) {
        DocumentBuilder rule = DocumentBuilder.empty()
                .with("waits_for_pauses", spec.onMessage() == OnMessage.QUEUE || spec.onMessage() == OnMessage.REFUSE)
                .with("waits_for_all_agents", spec.supersede() == SupersedeScope.SESSION);
        document.with(QUEUE, rule)
                .with("worker", worker)
                .with("invocation", invocation)
                .with("timeline", call.timeline().id())
                .with(HANDED_BACK, DocumentBuilder.NULL);
        setStatus(RunStatus.PAUSED, null, nowMillis);
    }

    /** Notes where a queued run's events begin, and whether it takes over the turn of a restored run. */
    public void leaveQueue(long eventsBefore, boolean followsRestored) {
        document.with("events_before", eventsBefore);
        if (followsRestored) {
            document.with(RESTORES, DocumentBuilder.NULL);
        }
    }

    /** Returns whether the previous turn was ended without its worker, which may still write the framework's history. */
    public boolean followsCutOff() {
        return document.flag("follows_cut_off");
    }

    public void markFollowingCutOff() {
        document.with("follows_cut_off", true);
    }

    /** Returns the hold that keeps the run waiting, or null if there is none. */
    public @Nullable HoldInfo hold(Keyspace call, StateView view) {
        if (isUnfinished() && awaitsRelease(view)) {
            return RestoredSession.hold(view.restoreMark());
        }
        return status() == RunStatus.PAUSED ? HoldScopes.awaitedBy(this).find(call, view) : null;
    }

    /** Returns whether the run began before the store's latest restore or while that held new runs, or took over the turn of such a run. */
    public boolean isRestored(RestoreMark mark) {
        return mark.exists() && document.number(RESTORES) != mark.number();
    }

    public void markStartedAfter(RestoreMark mark) {
        document.with(RESTORES, mark.number());
    }

    /** Returns whether the run is restored, and no operator has released its session. */
    public boolean awaitsRelease(StateView view) {
        RestoreMark mark = view.restoreMark();
        return isRestored(mark) && (keys == null || !RestoredSession.isReleased(view, keys, mark));
    }

    /** Returns whether no call that the run planned may execute, although a framework's checkpoint may still contain it. */
    public boolean isPlanVoid() {
        return status() == RunStatus.CANCELLED || document.flag("is_plan_void");
    }

    /** Notes that a restore has ended the run without restoring the message that replaced its plan. */
    public void markPlanVoid() {
        document.with("is_plan_void", true);
    }

    /** Returns the {@code by} and the {@code reason} of a cancellation. */
    public DocumentBuilder cancellation() {
        return document.object("cancellation");
    }

    /** Returns whether its cancellation is a stop. */
    public boolean isStopped() {
        return cancellation().flag("is_stop");
    }

    /** Returns whether the latest attempt began on the timeline of the call. */
    public boolean isOn(Keyspace call) {
        return document.number("timeline") == call.timeline().id();
    }

    /** Returns the number of attempts before the latest one whose workers disappeared. */
    public long crashes() {
        return document.number("crashes");
    }

    public void setCrashes(long crashes) {
        document.with("crashes", crashes);
    }

    /** Returns whether the latest attempt stopped between two steps, so that the next one continues as after a crash. */
    public boolean isHandedBack() {
        return document.flag(HANDED_BACK);
    }

    public void markHandedBack() {
        document.with(HANDED_BACK, true);
    }

    /** Returns the hashes of the scopes whose holds stopped the latest attempt. */
    public List<String> heldBy() {
        return strings(HELD_BY);
    }

    public void markHeldBy(String scope) {
        Set<String> hashes = new LinkedHashSet<>(heldBy());
        hashes.add(EventKeys.hash(scope));
        document.with(HELD_BY, DocumentBuilder.strings(hashes));
    }

    /** Identifies the decisions and outcomes for which a polling worker made the latest attempt. */
    public List<String> served() {
        return strings(SERVED);
    }

    public void setServed(List<String> outcomes) {
        document.with(SERVED, DocumentBuilder.strings(outcomes));
    }

    private List<String> strings(String name) {
        return document.items(name).stream()
                .map(item -> ((JsonString) item).value())
                .toList();
    }

    /** Stores the {@code by} and the {@code reason} of a cancellation. */
    public void setCancellation(DocumentBuilder cancellation) {
        document.with("cancellation", cancellation);
    }

    /** Starts the next attempt. */
    public void beginAttempt(
            MethodCall call, String worker, String invocation, @Nullable RunStatus previous, long nowMillis) {
        document.with("attempt", attempt() + 1)
                .with("worker", worker)
                .with("invocation", invocation)
                .with("timeline", call.timeline().id())
                .with("previous", previous == null ? null : previous.word());
        Stream.of(HANDED_BACK, HELD_BY, SERVED)
                .filter(document::has)
                .forEach(name -> document.with(name, DocumentBuilder.NULL));
        setStatus(RunStatus.RUNNING, null, nowMillis);
        document.with(ACTIVE_SINCE, nowMillis);
    }

    public void setStatus(RunStatus status, @Nullable String error, long nowMillis) {
        String shown = error == null || error.codePointCount(0, error.length()) <= ERROR_CHARS_MAX
                ? error
                : error.substring(0, error.offsetByCodePoints(0, ERROR_CHARS_MAX)) + "...";
        stopClock(nowMillis);
        document.with("status", status.word()).with("error", shown).with("updated_at", DocumentBuilder.time(nowMillis));
    }

    public JsonNode toNode() {
        return document.toNode();
    }

    /** The members of a run's description that listings omit. */
    public record Details(
            @Nullable List<RawJson> input,
            @Nullable RawJson settings,
            @Nullable List<String> unusedApprovals,
            @Nullable List<String> undeliveredCalls) {
        public static final Details NONE = new Details(null, null, null, null);
    }

    /**
     * Describes the run.
     *
     * @param status the stored or the derived status
     * @param crashes includes the latest attempt if that has crashed
     */
    public RunInfo describe(
            String sessionId,
            RunStatus status,
            JsonNode context,
            Details details,
            long crashes,
            @Nullable HoldInfo hold) {
        DocumentBuilder cancellation = cancellation();
        return new RunInfo(
                id(),
                sessionId,
                agent(),
                status,
                labels(),
                ContractCodec.raw(context),
                version(),
                attempt(),
                status == RunStatus.RUNNING ? worker() : null,
                document.text("started_at"),
                document.text("updated_at"),
                document.optionalText("error"),
                details.input(),
                crashes,
                hold,
                status == RunStatus.CANCELLED
                        ? new RunCancellation(
                                cancellation.optionalText("by"),
                                cancellation.optionalText("reason"),
                                isStopped() ? true : null)
                        : null,
                entry(),
                details.settings(),
                details.unusedApprovals(),
                details.undeliveredCalls(),
                (isQueued() && status == RunStatus.PAUSED) ? true : null);
    }
}
