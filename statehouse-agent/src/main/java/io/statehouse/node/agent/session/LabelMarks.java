package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.reserved.SessionIndexKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the labels of a deleted session, so that erasing a user finds the conversations that have outlived their sessions.
 *
 * <p>A mark is the tombstone of a key that never had a value, named after the hash of a label. Retention keeps it, and the horizon
 * reduces it to a few bytes. It can be tested for a given session and label, but not listed.
 */
public final class LabelMarks {
    /** The most labels of one session document or run that get a mark. */
    private static final int LABELS_MAX = 32;

    private final StateView view;
    private final EventKeys keys;
    private final Set<Key> added = new HashSet<>();

    public LabelMarks(StateView view, EventKeys keys) {
        this.view = view;
        this.keys = keys;
    }

    /** Returns whether the session's document was deleted by a release that marks labels. */
    public boolean areKept() {
        return exists(kept(keys));
    }

    public boolean has(String name, String value) {
        return exists(mark(name, value));
    }

    /** Returns whether the session has had another value of a label. */
    public boolean hasOther(String name, String value) {
        return exists(several(name)) || (exists(mark(name)) && !has(name, value));
    }

    /** Returns the key to delete together with a session's document. */
    static Key kept(EventKeys keys) {
        return keys.agent().key("labels");
    }

    /** Returns the keys to delete for the labels in a key of the session, except those of earlier calls. */
    List<Key> add(Key holder) {
        List<Key> marks = new ArrayList<>();
        labelsIn(holder).entrySet().stream()
                .sorted(Comparator.comparing(label -> !label.getKey().equals(StoredRun.USER_LABEL)))
                .limit(LABELS_MAX)
                .filter(label -> !has(label.getKey(), label.getValue()))
                .forEach(label -> {
                    String name = label.getKey();
                    marks.add(mark(name, label.getValue()));
                    if (!exists(several(name))) {
                        marks.add(exists(mark(name)) ? several(name) : mark(name));
                    }
                });
        added.addAll(marks);
        return marks;
    }

    private Map<String, String> labelsIn(Key holder) {
        boolean isBare = holder.name().startsWith(EventKeys.RUN_LABELS);
        StoredEntry entry = isBare || holder.name().startsWith(EventKeys.RUN_RECORD) || holder.equals(keys.session())
                ? view.find(holder)
                : null;
        if (entry == null
                || entry.value() == null
                || entry.value().isInParts()
                || !(DocumentBuilder.node(entry.value()) instanceof JsonObject object)) {
            return Map.of();
        }
        return (isBare ? DocumentBuilder.of(object) : DocumentBuilder.of(object).object("labels")).texts();
    }

    private boolean exists(Key mark) {
        return added.contains(mark) || Keys.version(view, mark) > 0;
    }

    private Key several(String name) {
        return keys.agent().key(mark(name).name() + "/several");
    }

    private Key mark(String... parts) {
        return keys.agent().key("label/" + SessionIndexKeys.hash(DocumentBuilder.strings(List.of(parts))));
    }
}
