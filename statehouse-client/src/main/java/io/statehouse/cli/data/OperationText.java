package io.statehouse.cli.data;

import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses one operation of a JSON transaction: a key and exactly one action field. */
final class OperationText {
    private static final String WHERE = "an operation";

    /** Adds an operation to a transaction. A null {@code life} means no TTL. */
    private interface Action {
        void add(Commit.Builder transaction, StateKey key, String json, @Nullable Duration life);
    }

    private static final Map<String, Action> ACTIONS = Map.of(
            "value", (to, key, json, life) -> put(to, key, Json.parse(json), life),
            "text", (to, key, json, life) -> put(to, key, written(json), life),
            "put_if_absent", OperationText::putIfAbsent,
            "append", OperationText::append,
            "touch", (to, key, json, life) -> to.touch(key, life),
            "delete", (to, key, json, life) -> to.delete(key),
            "delete_prefix", (to, key, json, life) -> to.deletePrefix(key),
            "add", (to, key, json, life) -> to.add(key, Json.parse(json)),
            "merge_patch", (to, key, json, life) -> to.mergePatch(key, Json.parse(json)),
            "json_patch", (to, key, json, life) -> to.jsonPatch(key, Json.parse(json)));

    /** Actions that take no argument; their value must be {@code true}. */
    private static final Set<String> BARE = Set.of("touch", "delete", "delete_prefix");

    private static final Set<String> MAY_END = Set.of("value", "text", "put_if_absent", "append", "touch");

    private OperationText() {}

    /**
     * Parses an operation and adds it to a transaction.
     *
     * @param lifetime the TTL to use if the operation has none; null for no expiry
     */
    static void read(Commit.Builder transaction, String json, @Nullable Duration lifetime) {
        Map<String, String> fields = TransactionText.fields(json, WHERE);
        StateKey key = TransactionText.takeKey(fields, WHERE);
        String ttl = fields.remove("ttl");
        for (String name : fields.keySet()) {
            if (!ACTIONS.containsKey(name)) {
                throw TransactionText.unknown(WHERE, name);
            }
        }
        if (fields.containsKey("value") && fields.containsKey("text")) {
            throw new UsageError("an operation cannot have both a value and a text");
        }
        String name = fields.size() == 1 ? fields.keySet().iterator().next() : "";
        Action action = ACTIONS.get(name);
        if (action == null || (BARE.contains(name) && !"true".equals(fields.get(name)))) {
            throw new UsageError("an operation must have a value, \"delete\": true, or one other action");
        }
        if (ttl != null && !MAY_END.contains(name)) {
            throw new UsageError("ttl requires a value; " + name + " has none");
        }
        Duration life = ttl == null ? lifetime : OptionValues.age(TransactionText.string(ttl, "ttl"), "ttl");
        action.add(transaction, key, String.valueOf(fields.get(name)), life);
    }

    /** Parses a value from a string that holds its exact JSON text. */
    private static Json written(String text) {
        try {
            return Json.parse(TransactionText.string(text, "text"));
        } catch (IllegalArgumentException e) {
            throw new UsageError("the text of an operation is " + e.getMessage(), e);
        }
    }

    private static void put(Commit.Builder transaction, StateKey key, Json value, @Nullable Duration life) {
        var _ = life == null ? transaction.put(key, value) : transaction.put(key, value, life);
    }

    private static void putIfAbsent(Commit.Builder transaction, StateKey key, String json, @Nullable Duration life) {
        Json value = Json.parse(json);
        var _ = life == null ? transaction.putIfAbsent(key, value) : transaction.putIfAbsent(key, value, life);
    }

    private static void append(Commit.Builder transaction, StateKey key, String json, @Nullable Duration life) {
        Json item = Json.parse(json);
        var _ = life == null ? transaction.append(key, item) : transaction.append(key, item, life);
    }
}
