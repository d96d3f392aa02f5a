package io.statehouse.node.reserved;

import io.statehouse.node.json.JsonGuard;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Finds the keys that list one event session in the session index, for the agent layer and for merges. */
public final class SessionIndexKeys {
    private static final int HASH_DIGITS = 32;

    private SessionIndexKeys() {}

    /** Returns the key that holds the names of all keys that list a session. */
    public static Key backReference(Agent catalogue, String id) {
        return catalogue.key("session/" + hash(new JsonString(id)));
    }

    /** Returns the deletes that remove a session from the index and the catalogue; none if it is not indexed. */
    public static List<KeyOperation> remove(StateView view, Agent catalogue, String id) {
        Key backReference = backReference(catalogue, id);
        StoredEntry entry = view.find(backReference);
        List<KeyOperation> deletes = new ArrayList<>();
        if (entry != null && entry.value() != null && JsonGuard.stored(entry.value()) instanceof JsonArray names) {
            for (JsonNode name : names.items()) {
                deletes.add(new KeyOperation.Delete(catalogue.key(((JsonString) name).value())));
            }
            deletes.add(new KeyOperation.Delete(backReference));
        }
        return deletes;
    }

    /** Hashes a label or an id, which may be longer than a key. */
    public static String hash(JsonNode value) {
        return HexFormat.of().formatHex(JsonWriter.sortedSha256(value)).substring(0, HASH_DIGITS);
    }
}
