package io.statehouse.node.agent.session;

import static io.statehouse.node.agent.method.Defaults.orEmpty;

import io.statehouse.node.agent.lease.LeaseConditions;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.agent.RunContract.KeyedEvent;
import io.statehouse.proto.agent.RunContract.ReadRef;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunContract.Recorded;
import io.statehouse.proto.agent.RunContract.SessionSeed;
import io.statehouse.proto.agent.SessionContract.CreateSession;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the {@code record} parameter of one call to its commit: events, a read set and pauses.
 *
 * <p>Each event writes a marker for its key, on the condition that there is none. Markers never expire, unlike
 * transaction ids, and they ignore the contents, so a worker that resumes a run can safely record a step again.
 */
public final class Recording {
    private static final JsonBytes MARKER = JsonWriter.write(new JsonNumber("1"));

    private final MethodCall call;
    private final @Nullable Batch batch;

    /** The positions of the events that the latest proposal appends, and the session's length before it. */
    private List<Integer> proposed = List.of();

    private long lengthBefore;

    private Recording(MethodCall call, @Nullable Batch batch) {
        this.call = call;
        this.batch = batch;
    }

    private record Batch(RecordEvents request, EventKeys keys, List<Event> events) {}

    private record Event(KeyedEvent request, Key marker, NewEvent content) {}

    /** Validates a request. Without one, the recording adds nothing. */
    public static Recording of(MethodCall call, @Nullable RecordEvents request) {
        if (request == null) {
            return new Recording(call, null);
        }
        requireAtMost("recordedEventsMax", orEmpty(request.events()).size());
        requireAtMost("recordedEventsMax", orEmpty(request.unpause()).size());
        EventKeys keys = EventKeys.of(call, request.sessionId());
        Set<String> seen = new HashSet<>();
        List<Event> events = new ArrayList<>();
        for (KeyedEvent event : orEmpty(request.events())) {
            if (!seen.add(event.key())) {
                throw Refusals.invalid("events[" + events.size() + "].key", "also the key of an earlier event");
            }
            NewEvent content = NewEvent.of(event.content(), EventMetadata.KEPT_WHOLE);
            LargePayloads.requireSupported(content, call.featureLevel());
            events.add(new Event(event, keys.marker(event.key()), content));
        }
        return new Recording(call.inSession(request.sessionId()), new Batch(request, keys, events));
    }

    private static void requireAtMost(String limit, int count) {
        if (count > RunContract.BATCH_MAX) {
            throw Refusals.limitExceeded(limit, RunContract.BATCH_MAX, count);
        }
    }

    /** Returns the session that a request names, or else the one in which it records. */
    public static @Nullable String sessionOf(@Nullable String named, @Nullable RecordEvents request) {
        return named != null || request == null ? named : request.sessionId();
    }

    /** Implements {@code events.record}. */
    static Recorded record(MethodCall call, RecordEvents request) {
        Recording recording = of(call, request);
        return recording.commit(
                view -> {
                    Decisions.Step.Proposed<Recorded> step = recording.propose(view, List.of(), List.of());
                    return step.operations().isEmpty()
                            ? MethodCall.answer(recording.recorded(List.of(), List.of(), recording.lengthBefore))
                            : step;
                },
                (done, recorded) -> Objects.requireNonNull(recorded));
    }

    /** Like {@link MethodCall#commit}. {@code decide} must use {@link #propose} for the method's own change. */
    public <T> T commit(
            Function<StateView, Decisions.Step<T>> decide, BiFunction<Decisions.Done, @Nullable Recorded, T> resultOf) {
        return commit(decide, resultOf, (done, present) -> resultOf.apply(done, resultOfRetry(done, present)));
    }

    /** Like {@link #commit(Function, BiFunction)}, with a separate response to a retry of a committed call. */
    public <T> T commit(
            Function<StateView, Decisions.Step<T>> decide,
            BiFunction<Decisions.Done, @Nullable Recorded, T> resultOf,
            BiFunction<Decisions.Done, StateView, T> retried) {
        T result = call.commit(
                decide,
                done -> resultOf.apply(done, batch == null ? null : recorded(proposed, done.versions(), lengthBefore)),
                retried);
        if (batch != null && batch.request.create() != null && lengthBefore == 0) {
            SessionIndexer.catchUp(call);
        }
        return result;
    }

    /** Returns what an earlier attempt of this call recorded; null if there is nothing to record. */
    public @Nullable Recorded resultOfRetry(Decisions.Done done, StateView present) {
        if (batch == null) {
            return null;
        }
        List<Integer> appended = new ArrayList<>();
        for (int index = 0; index < batch.events.size(); index++) {
            StoredEntry marker = present.find(batch.events.get(index).marker);
            if (marker != null && marker.commitTs().equals(done.commitTs())) {
                appended.add(index);
            }
        }
        return recorded(appended, done.versions(), Keys.version(present, batch.keys.events()));
    }

    /** The appends are the last operations of the commit, so its last versions are their sequence numbers. */
    private Recorded recorded(List<Integer> appended, List<Long> versions, long length) {
        @Nullable
        Long[] sequences = new Long[Objects.requireNonNull(batch).events.size()];
        int first = versions.size() - appended.size();
        for (int index = 0; index < appended.size(); index++) {
            sequences[appended.get(index)] = versions.get(first + index);
        }
        return new Recorded(Arrays.asList(sequences), appended.isEmpty() ? length : versions.getLast());
    }

    /** Returns a proposal of the method's own operations and conditions, followed by those of the recording. */
    public <T> Decisions.Step.Proposed<T> propose(
            StateView view, List<KeyOperation> ownOperations, List<CommitCondition> ownConditions) {
        if (batch == null) {
            return new Decisions.Step.Proposed<>(ownOperations, ownConditions);
        }
        List<KeyOperation> operations = new ArrayList<>(ownOperations);
        List<CommitCondition> conditions = new ArrayList<>(ownConditions);
        lengthBefore = Keys.version(view, batch.keys.events());
        openSession(batch, view, operations, conditions);
        requireWriter(batch, view, conditions);
        operations.addAll(Pauses.changes(call, view, batch.request));

        Set<RecordedRead> reads = new LinkedHashSet<>();
        orEmpty(batch.request.reads()).forEach(read -> reads.add(read(read)));
        List<KeyOperation> appends = new ArrayList<>();
        proposed = new ArrayList<>();
        for (int index = 0; index < batch.events.size(); index++) {
            Event event = batch.events.get(index);
            if (!Keys.hasValue(view, event.marker)) {
                proposed.add(index);
                conditions.add(new CommitCondition.Absent(event.marker));
                operations.add(new KeyOperation.Put(event.marker, MARKER));
                operations.addAll(event.content.companions(batch.keys, null));
                appends.add(new KeyOperation.Append(
                        batch.keys.events(), event.content.toDoc().toJson()));
                addCauses(view, batch.keys, event.request, reads);
            }
        }
        operations.addAll(appends);
        return new Decisions.Step.Proposed<>(operations, conditions, List.copyOf(reads));
    }

    private void openSession(
            Batch batch, StateView view, List<KeyOperation> operations, List<CommitCondition> conditions) {
        String id = batch.request.sessionId();
        SessionSeed seed = batch.request.create();
        if (Keys.hasValue(view, batch.keys.session())) {
            conditions.add(new CommitCondition.Exists(batch.keys.session()));
        } else if (seed == null) {
            throw SessionDocuments.notFound(id);
        } else {
            var creation = SessionDocuments.creation(
                    call, view, new CreateSession(id, seed.name(), seed.labels(), WriterPolicy.APPEND), id);
            operations.addAll(creation.operations());
            conditions.addAll(creation.conditions());
        }
    }

    private void requireWriter(Batch batch, StateView view, List<CommitCondition> conditions) {
        String id = batch.request.sessionId();
        List<Fence> fences = orEmpty(batch.request.fences());
        if (!SessionMethods.isWriter(call, id, fences)) {
            if (Keys.hasValue(view, batch.keys.guarded())) {
                throw SessionMethods.notWriter(id);
            }
            conditions.add(new CommitCondition.Absent(batch.keys.guarded()));
        }
        conditions.addAll(LeaseConditions.conditions(call, fences));
        Long expected = batch.request.expectedSequence();
        if (expected == null) {
            return;
        }
        if (expected != lengthBefore) {
            throw new ServiceException(
                    ErrorKind.CONFLICT,
                    "event session " + id + " has " + lengthBefore + " events, not " + expected
                            + "; nothing was applied",
                    Map.of("current_version", Long.toString(lengthBefore)));
        }
        conditions.add(new CommitCondition.VersionEquals(batch.keys.events(), expected));
    }

    private RecordedRead read(ReadRef read) {
        String namespace = Objects.requireNonNullElse(read.namespace(), call.namespace());
        TimelineId fallback = namespace.equals(call.namespace()) ? call.timeline() : TimelineId.MAIN;
        Long timeline = read.timeline();
        Agent agent = SharedAgents.agent(
                timeline == null ? fallback : new TimelineId(timeline.intValue()), namespace, read.agentId());
        return new RecordedRead(agent.key(read.key()), read.version());
    }

    /** Causes that are not stored yet, such as earlier events of the same call, are ignored. */
    private static void addCauses(StateView view, EventKeys keys, KeyedEvent event, Set<RecordedRead> reads) {
        Stream.concat(
                        orEmpty(event.after()).stream().map(number -> KeyOperation.Append.item(keys.events(), number)),
                        orEmpty(event.afterKeys()).stream().map(keys::marker))
                .forEach(key -> {
                    StoredEntry cause = view.find(key);
                    if (cause != null && !cause.isTombstone()) {
                        reads.add(new RecordedRead(key, cause.version()));
                    }
                });
    }
}
