package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.PauseKind;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The open pauses of runs.
 *
 * <p>A pause is a key of its session's agent. An index key of {@code @pauses} holds the session id, so that a worker can
 * find all pauses without visiting sessions. An index key whose pause or session is gone is ignored.
 */
public final class Pauses {
    private static final int COUNTED_MAX = 1_000;
    private static final String RUN = "run";
    private static final String APPROVAL = "approval";
    private static final String DISPLACED = "displaced";

    private Pauses() {}

    /**
     * A stored pause.
     *
     * @param run the id of its run; null if a client wrote it without one
     * @param approval the id of the approval that its call has not used yet, whatever it waits for now
     * @param isDisplaced whether the run has replaced the response that planned its call
     */
    public record Open(
            String sessionId,
            NewPause pause,
            long sinceMillis,
            @Nullable String run,
            @Nullable String approval,
            boolean isDisplaced) {}

    /** Returns up to 1,000 of a session's pauses, in no particular order. */
    public static List<Open> of(Keyspace call, StateView view, String sessionId) {
        return Keys.entries(view, EventKeys.of(call, sessionId).agent(), LayerKeys.PAUSE, COUNTED_MAX).stream()
                .map(entry -> parse(sessionId, entry.entry()))
                .toList();
    }

    /** Adds or replaces the pause of a run's guarded call. */
    public static void put(SessionChange change, NewPause pause, String run, @Nullable String approval) {
        Key key = change.keys().pause(pause.id());
        DocumentBuilder stored = DocumentBuilder.of(ContractCodec.encode(pause)).with(RUN, run);
        if (approval != null && pause.kind() != PauseKind.APPROVAL) {
            stored.with(APPROVAL, approval);
        }
        change.watch(key);
        change.put(key, stored.toNode());
        change.put(indexKey(change.call(), change.sessionId(), key), DocumentBuilder.string(change.sessionId()));
    }

    /** Marks a pause as {@link Open#isDisplaced displaced}, if it exists. */
    public static void markDisplaced(SessionChange change, String id) {
        Key key = change.keys().pause(id);
        DocumentBuilder stored = Keys.document(change.view(), key);
        if (stored != null && !stored.flag(DISPLACED)) {
            change.watch(key);
            change.put(key, stored.with(DISPLACED, true).toNode());
        }
    }

    /** Removes a pause, if it exists. */
    public static void remove(SessionChange change, String id) {
        Key key = change.keys().pause(id);
        change.watch(key);
        change.delete(key);
        change.delete(indexKey(change.call(), change.sessionId(), key));
    }

    /** Returns the key of a pause and its index key. */
    public static List<Key> keys(Keyspace call, Open open) {
        Key key = EventKeys.of(call, open.sessionId()).pause(open.pause().id());
        return List.of(key, indexKey(call, open.sessionId(), key));
    }

    /** Returns the writes that remove and add the pauses of a request. */
    static List<KeyOperation> changes(MethodCall call, StateView view, RecordEvents request) {
        EventKeys keys = EventKeys.of(call, request.sessionId());
        NewPause added = request.pause();
        List<KeyOperation> operations = new ArrayList<>();
        for (String id : new LinkedHashSet<>(Defaults.orEmpty(request.unpause()))) {
            Key key = keys.pause(id);
            if (Keys.hasValue(view, key) && (added == null || !added.id().equals(id))) {
                operations.add(new KeyOperation.Delete(key));
                operations.add(new KeyOperation.Delete(indexKey(call, request.sessionId(), key)));
            }
        }
        if (added != null) {
            Key key = keys.pause(added.id());
            JsonBytes value = JsonWriter.write(ContractCodec.encode(added));
            StoredEntry before = view.find(key);
            if (before == null || !Objects.equals(value, before.value())) {
                operations.add(new KeyOperation.Put(key, value));
                operations.add(new KeyOperation.Put(
                        indexKey(call, request.sessionId(), key),
                        JsonWriter.write(DocumentBuilder.string(request.sessionId()))));
            }
        }
        return operations;
    }

    /** Returns the index key of a pause, given its key in the session. */
    static Key indexKey(Keyspace call, String sessionId, Key pause) {
        return call.agent(ReservedKeys.PAUSES)
                .key(indexPrefix(sessionId) + pause.name().substring(LayerKeys.PAUSE.length()));
    }

    /** Returns the prefix of a session's index keys. */
    public static String indexPrefix(String sessionId) {
        return EventKeys.hash(sessionId) + "/";
    }

    /** Returns the pause that an index entry points to, or null if it is gone. */
    public static @Nullable Open find(Keyspace call, StateView view, NamedEntry indexed) {
        String sessionId = Keys.text(indexed.entry());
        if (sessionId == null) {
            return null;
        }
        EventKeys keys = EventKeys.of(call, sessionId);
        String hash = indexed.name().substring(indexed.name().indexOf('/') + 1);
        StoredEntry entry = view.find(keys.agent().key(LayerKeys.PAUSE + hash));
        return entry == null || entry.isTombstone() || !Keys.hasValue(view, keys.session())
                ? null
                : parse(sessionId, entry);
    }

    private static Open parse(String sessionId, StoredEntry entry) {
        DocumentBuilder stored = Objects.requireNonNull(Keys.document(entry));
        NewPause pause = ContractCodec.decode(NewPause.class, Params.of(stored.toNode(), List.of()));
        String approval = pause.kind() == PauseKind.APPROVAL ? pause.ref() : stored.optionalText(APPROVAL);
        return new Open(
                sessionId, pause, entry.wallMillis(), stored.optionalText(RUN), approval, stored.flag(DISPLACED));
    }

    /** Returns the number of a session's open pauses, up to 1,000. */
    static int count(StateView view, EventKeys keys) {
        int count = 0;
        String after = null;
        do {
            ListPage<String> page = view.keys(
                    keys.agent(), new PageRequest(LayerKeys.PAUSE, after, COUNTED_MAX - count, Long.MAX_VALUE));
            count += page.items().size();
            after = page.next();
        } while (after != null && count < COUNTED_MAX);
        return count;
    }
}
