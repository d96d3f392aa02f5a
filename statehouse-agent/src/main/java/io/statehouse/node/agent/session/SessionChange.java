package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes, conditions and events of one decision about a session, which {@link Recording} then commits.
 *
 * <p>Reads see the view, not the collected writes. The last write of a key replaces the earlier ones.
 */
public final class SessionChange {
    private final MethodCall call;
    private final StateView view;
    private final String sessionId;
    private final EventKeys keys;
    private final Map<Key, KeyOperation> operations = new LinkedHashMap<>();
    private final Set<CommitCondition> conditions = new LinkedHashSet<>();
    private final Map<String, NewEvent> events = new LinkedHashMap<>();
    private boolean isDiscarded;

    public SessionChange(MethodCall call, StateView view, String sessionId) {
        this.call = call;
        this.view = view;
        this.sessionId = sessionId;
        this.keys = EventKeys.of(call, sessionId);
    }

    public MethodCall call() {
        return call;
    }

    public StateView view() {
        return view;
    }

    public String sessionId() {
        return sessionId;
    }

    public EventKeys keys() {
        return keys;
    }

    /** Reads a key, and makes the commit conditional on its version. */
    public @Nullable StoredEntry watch(Key key) {
        StoredEntry entry = view.find(key);
        conditions.add(Keys.unchanged(key, entry));
        return entry;
    }

    public void require(CommitCondition condition) {
        conditions.add(condition);
    }

    public void write(KeyOperation operation) {
        operations.put(operation.key(), operation);
    }

    /** Puts a value that never expires, unless the key already holds it. */
    public void put(Key key, JsonNode value) {
        JsonBytes json = JsonWriter.write(value);
        StoredEntry before = view.find(key);
        if (before != null && Objects.equals(json, before.value())) {
            operations.remove(key);
        } else {
            write(new KeyOperation.Put(key, json));
        }
    }

    /** Deletes a key if it has a value. */
    public void delete(Key key) {
        if (Keys.hasValue(view, key)) {
            write(new KeyOperation.Delete(key));
        } else {
            operations.remove(key);
        }
    }

    /** Returns whether the session has recorded an event with this key. */
    public boolean hasEvent(String key) {
        return Keys.hasValue(view, keys.marker(key));
    }

    /** Appends an event after those of the caller, unless the session has its key. */
    void addEvent(String key, NewEvent event) {
        events.putIfAbsent(key, event);
    }

    /** Like {@link #addEvent(String, NewEvent)}, for an event without metadata. */
    public void addEvent(String key, String type, DocumentBuilder payload) {
        addEvent(key, new NewEvent(type, payload.toNode(), null, DocumentBuilder.empty()));
    }

    /** Returns the document that a key holds after the collected puts, or null. */
    @Nullable
    DocumentBuilder documentAfter(Key key) {
        return operations.get(key) instanceof KeyOperation.Put put
                ? DocumentBuilder.parse(put.value())
                : Keys.document(view, key);
    }

    /** Makes the decision commit nothing, not even the caller's events. */
    public void discard() {
        isDiscarded = true;
    }

    boolean isDiscarded() {
        return isDiscarded;
    }

    List<KeyOperation> operations() {
        return List.copyOf(operations.values());
    }

    List<CommitCondition> conditions() {
        return List.copyOf(conditions);
    }

    Map<String, NewEvent> events() {
        return events;
    }
}
