package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode.JsonString;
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

    private Pauses() {}

    /** A stored pause. */
    public record Open(String sessionId, NewPause pause, long sinceMillis) {}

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
    static Key indexKey(MethodCall call, String sessionId, Key pause) {
        return call.agent(ReservedKeys.PAUSES)
                .key(indexPrefix(sessionId) + pause.name().substring(LayerKeys.PAUSE.length()));
    }

    /** Returns the prefix of a session's index keys. */
    public static String indexPrefix(String sessionId) {
        return EventKeys.hash(sessionId) + "/";
    }

    /** Returns the pause that an index entry points to, or null if it is gone. */
    public static @Nullable Open find(MethodCall call, StateView view, NamedEntry indexed) {
        JsonBytes value = indexed.entry().value();
        if (value == null || value.isInParts() || !(DocumentBuilder.node(value) instanceof JsonString session)) {
            return null;
        }
        EventKeys keys = EventKeys.of(call, session.value());
        String hash = indexed.name().substring(indexed.name().indexOf('/') + 1);
        StoredEntry entry = view.find(keys.agent().key(LayerKeys.PAUSE + hash));
        DocumentBuilder stored = Keys.document(entry);
        if (entry == null || stored == null || !Keys.hasValue(view, keys.session())) {
            return null;
        }
        NewPause pause = ContractCodec.decode(NewPause.class, Params.of(stored.toNode(), List.of()));
        return new Open(session.value(), pause, entry.wallMillis());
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
