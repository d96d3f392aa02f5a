package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonPatch;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.json.MergePatch;
import io.statehouse.statemachine.state.StoredEntry;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a transaction makes, operation by operation, written down as simply as possible. */
final class NaiveMaking {
    private final Function<Key, List<StoredEntry>> histories;
    private final long nowMillis;
    private final Limits limits;
    private final List<Made> made = new ArrayList<>();
    private final List<Reply.DeletedKey> deleted = new ArrayList<>();

    /** One version that a transaction makes; without a value it is a tombstone. */
    record Made(Key key, long version, @Nullable JsonBytes value, long expires) {
        KeyEvent event() {
            return value == null
                    ? new KeyEvent.EntryDeleted(key, version)
                    : new KeyEvent.EntryPut(key, version, value, expires);
        }
    }

    NaiveMaking(Function<Key, List<StoredEntry>> histories, long nowMillis, Limits limits) {
        this.histories = histories;
        this.nowMillis = nowMillis;
        this.limits = limits;
    }

    List<Made> made() {
        return made;
    }

    long versionOf(Key key) {
        return histories.apply(key).size()
                + made.stream().filter(done -> done.key().equals(key)).count();
    }

    /** An end before now is -1. */
    @Nullable
    Reply put(Key key, @Nullable JsonBytes value, long expires) {
        made.add(new Made(key, versionOf(key) + 1, expires < 0 ? null : value, Math.max(0, expires)));
        return null;
    }

    @Nullable
    Reply append(KeyOperation.Append append, long expires) {
        long number = versionOf(append.key()) + 1;
        put(append.key(), json(Long.toString(number)), 0);
        Key list = append.key();
        return put(
                list.agent().key(list.name() + String.format(Locale.ROOT, "/%019d", number)), append.value(), expires);
    }

    @Nullable
    Reply edit(KeyOperation.Edit edit, int index) {
        Made now = last(edit.key());
        JsonBytes before = valueOf(edit.key());
        try {
            JsonBytes after = JsonWriter.write(after(before == null ? null : parse(before), edit));
            if (after.length() > limits.valueBytesMax()) {
                return new Reply.LimitExceeded("valueBytesMax", limits.valueBytesMax(), after.length());
            }
            return put(edit.key(), after, before == null || now == null ? 0 : now.expires());
        } catch (JsonPatchException e) {
            return new Reply.NotApplicable(edit.key(), index, String.valueOf(e.getMessage()));
        }
    }

    @Nullable
    JsonBytes valueOf(Key key) {
        Made now = last(key);
        return now == null || (now.expires() != 0 && now.expires() <= nowMillis) ? null : now.value();
    }

    static boolean isWithin(CommitCondition.SumAtMost bound, @Nullable JsonBytes value, Limits limits) {
        BigDecimal left = new BigDecimal(bound.max());
        try {
            if (value != null) {
                if (value.isInParts()
                        || !(JsonParser.parse(value.utf8(), limits.jsonDepthMax())
                                instanceof JsonNode.JsonObject object)) {
                    return false;
                }
                for (String field : bound.fields()) {
                    JsonNode found = object.members().get(field);
                    if (found instanceof JsonNode.JsonNumber number) {
                        left = left.subtract(new BigDecimal(number.text()));
                    } else if (found != null) {
                        return false;
                    }
                }
            }
        } catch (JsonSyntaxException e) {
            return false;
        }
        return left.signum() >= 0;
    }

    boolean isSkipped(KeyOperation operation) {
        return (operation instanceof KeyOperation.PutIfAbsent && valueOf(operation.key()) != null)
                || (operation instanceof KeyOperation.Touch && valueOf(operation.key()) == null);
    }

    @Nullable
    Reply delete(KeyOperation.DeletePrefix all, Collection<Key> stored) {
        Set<Key> keys = new LinkedHashSet<>(stored);
        made.forEach(done -> keys.add(done.key()));
        for (Key key : keys) {
            boolean isMeant = key.agent().equals(all.agent()) && key.name().startsWith(all.prefix());
            if (isMeant && valueOf(key) != null) {
                put(key, null, 0);
                deleted.add(new Reply.DeletedKey(key, versionOf(key)));
                if (deleted.size() > 10 * limits.transactionOperationsMax()) {
                    return new Reply.LimitExceeded(
                            "prefixDeletesMax", 10L * limits.transactionOperationsMax(), deleted.size());
                }
                long bytes =
                        deleted.stream().mapToLong(one -> Sizes.of(one.key())).sum();
                if (bytes > limits.transactionBytesMax() / 2) {
                    return new Reply.LimitExceeded("prefixDeleteBytesMax", limits.transactionBytesMax() / 2, bytes);
                }
            }
        }
        return null;
    }

    List<Reply.DeletedKey> deleted() {
        return deleted;
    }

    /** What the events of a commit tell who asks for it late; null when they are of something else. */
    static @Nullable List<Long> recalled(Command late, List<KeyEvent> events) {
        List<Long> versions = new ArrayList<>();
        List<KeyOperation> operations = late instanceof CommitTransaction commit ? commit.operations() : null;
        int next = 0;
        for (int index = 0; operations == null ? next < events.size() : index < operations.size(); index++) {
            if (next == events.size()
                    || (operations != null
                            && !events.get(next)
                                    .key()
                                    .equals(operations.get(index).key()))) {
                return null;
            }
            KeyEvent event = events.get(next++);
            versions.add(event.version());
            boolean hasItem = operations == null
                    ? next < events.size()
                            && events.get(next).key().equals(KeyOperation.Append.item(event.key(), event.version()))
                    : operations.get(index) instanceof KeyOperation.Append;
            next += hasItem ? 1 : 0;
        }
        return next == events.size() ? versions : null;
    }

    private @Nullable Made last(Key key) {
        Made last = null;
        for (StoredEntry entry : histories.apply(key)) {
            last = new Made(key, entry.version(), entry.value(), entry.expiresMillis());
        }
        for (Made done : made) {
            last = done.key().equals(key) ? done : last;
        }
        return last;
    }

    private static JsonNode after(@Nullable JsonNode before, KeyOperation.Edit edit) throws JsonPatchException {
        JsonNode object = before == null ? JsonNode.JsonObject.EMPTY : before;
        JsonNode argument = parse(edit.argument());
        return switch (edit.change()) {
            case ADD -> sum(before, argument, "");
            case MERGE_PATCH -> MergePatch.apply(object, argument);
            case JSON_PATCH -> JsonPatch.of(argument).apply(object);
        };
    }

    private static JsonNode sum(@Nullable JsonNode before, JsonNode amount, String at) throws JsonPatchException {
        if (amount instanceof JsonNode.JsonNumber number) {
            if (before != null && !(before instanceof JsonNode.JsonNumber)) {
                throw new JsonPatchException("there is no number to add to at '" + at + "'");
            }
            String old = before instanceof JsonNode.JsonNumber known ? known.text() : "0";
            return new JsonNode.JsonNumber(
                    new BigDecimal(old).add(new BigDecimal(number.text())).toPlainString());
        }
        if (before != null && !(before instanceof JsonNode.JsonObject)) {
            throw new JsonPatchException("there is no object to add to at '" + at + "'");
        }
        Map<String, JsonNode> members =
                new LinkedHashMap<>(before instanceof JsonNode.JsonObject known ? known.members() : Map.of());
        for (Map.Entry<String, JsonNode> member :
                ((JsonNode.JsonObject) amount).members().entrySet()) {
            members.put(
                    member.getKey(), sum(members.get(member.getKey()), member.getValue(), at + "/" + member.getKey()));
        }
        return new JsonNode.JsonObject(members);
    }

    private static JsonNode parse(JsonBytes json) {
        try {
            return JsonParser.parse(json.utf8(), 200);
        } catch (JsonSyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static JsonBytes json(String text) {
        return JsonBytes.ofTrusted(text.getBytes(StandardCharsets.UTF_8));
    }
}
