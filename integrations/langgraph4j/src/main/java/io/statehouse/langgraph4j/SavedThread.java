package io.statehouse.langgraph4j;

import io.statehouse.client.Entry;
import io.statehouse.client.FieldCondition;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.Read;
import io.statehouse.client.ReadBatch;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.memory.Items;
import io.statehouse.memory.ThreadMarker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.bsc.langgraph4j.checkpoint.Checkpoint;
import org.jspecify.annotations.Nullable;

/**
 * Reads the checkpoints of a graph thread. A thread occupies some of an agent's keys: a head, numbered checkpoints, and
 * the numbered items that they share.
 */
record SavedThread(StatehouseClient client, StateCodec codec, String agent) {
    /** The prefix of all of a thread's keys; no other key of the agent has it. */
    static final String ALL = "graph/";

    private static final String HEAD = ALL + "head";
    private static final String CHECKPOINTS = ALL + "checkpoint";
    private static final String ITEMS = ALL + "item";
    private static final int KEYS_MAX = 1_000;

    static final ThreadMarker MARKER =
            new ThreadMarker("langgraph4j", HEAD, List.of(CHECKPOINTS + "/#", HEAD, ITEMS + "/#"));

    /**
     * A run's view of its graph thread.
     *
     * @param moment the commit that last changed the head; equal for all readers until the next change
     * @param checkpoints the number of the newest checkpoint
     * @param items the highest item number assigned so far
     * @param marks the fingerprints of the items in the checkpoint that the run continues from
     * @param next the node that will store the run's next checkpoint; null = any, because the run has only read
     * @param isLeft whether the run's Java thread has since started another run
     */
    record Known(
            long moment,
            long checkpoints,
            long items,
            Map<Long, String> marks,
            @Nullable String next,
            boolean isLeft) {
        boolean isRead() {
            return next == null;
        }

        /** Marks the run as left and drops its fingerprints, which may be large, since it has probably finished. */
        Known left() {
            return new Known(moment, checkpoints, items, Map.of(), next, true);
        }
    }

    /**
     * The result of a checkpoint lookup, with the view of the thread at that time.
     *
     * @param number the checkpoint's number; 0 = not found
     */
    record Found(Known known, long number, @Nullable Checkpoint checkpoint) {}

    StateKey head() {
        return StateKey.of(agent, HEAD);
    }

    static Json headOf(long checkpoints, long items) {
        return Json.of(Map.of("checkpoints", checkpoints, "items", items));
    }

    StateKey checkpoint(long number) {
        return StateKey.of(agent, CHECKPOINTS).item(number);
    }

    StateKey item(long number) {
        return StateKey.of(agent, ITEMS).item(number);
    }

    private static long number(Entry entry) {
        return Long.parseLong(entry.key().substring(entry.key().lastIndexOf('/') + 1));
    }

    /** Finds the checkpoint with an ID, or the newest one if no ID is given. */
    Found find(Optional<String> id) {
        Range range =
                Range.of(agent).prefix(CHECKPOINTS).order(Range.Order.LAST_KEY).limit(1);
        var found = client.scan(id.map(one -> range.where(FieldCondition.equal("id", Json.of(one))))
                .orElse(range));
        long moment = found.readTs();
        if (moment == 0) {
            // Nothing has ever been committed.
            return new Found(new Known(0, 0, 0, Map.of(), null, false), 0, null);
        }
        Entry entry = found.stream().findFirst().orElse(null);
        CheckpointRecord record = entry == null ? null : CheckpointRecord.read(entry.require());
        List<Long> numbers = record == null ? List.of() : record.items();
        List<Entry> entries = headAndItems(numbers, moment);
        Map<Long, Json> items = new LinkedHashMap<>();
        Map<Long, String> marks = new LinkedHashMap<>();
        for (int i = 0; i < numbers.size(); i++) {
            Json item = entries.get(i + 1).require();
            items.put(numbers.get(i), item);
            marks.put(numbers.get(i), Items.mark(item));
        }
        Json head = entries.get(0).value();
        Map<String, ?> last = head == null ? Map.of("checkpoints", 0L, "items", 0L) : head.toMap();
        return new Found(
                new Known(
                        entries.get(0).commitTs(), last(last, "checkpoints"), last(last, "items"), marks, null, false),
                entry == null ? 0 : number(entry),
                record == null ? null : record.checkpoint(codec, items));
    }

    private List<Entry> headAndItems(List<Long> numbers, long moment) {
        List<StateKey> keys = new ArrayList<>(List.of(head()));
        numbers.forEach(number -> keys.add(item(number)));
        List<Entry> entries = new ArrayList<>();
        for (int start = 0; start < keys.size(); start += KEYS_MAX) {
            List<StateKey> some = keys.subList(start, Math.min(start + KEYS_MAX, keys.size()));
            entries.addAll(client.get(
                            new ReadBatch(some, List.of(), Read.atLeast(moment).asOf(moment)))
                    .entries());
        }
        return entries;
    }

    private static long last(Map<String, ?> head, String name) {
        return (Long) Objects.requireNonNull(head.get(name));
    }

    /** Returns all checkpoints, newest first. */
    List<Checkpoint> all() {
        Map<Long, CheckpointRecord> records = new LinkedHashMap<>();
        Map<Long, Json> items = new LinkedHashMap<>();
        for (Entry entry : client.scan(agent, ALL)) {
            if (entry.key().startsWith(CHECKPOINTS)) {
                records.put(number(entry), CheckpointRecord.read(entry.require()));
            } else if (entry.key().startsWith(ITEMS)) {
                items.put(number(entry), entry.require());
            }
        }
        return records.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.reverseOrder()))
                .map(entry -> entry.getValue().checkpoint(codec, items))
                .toList();
    }
}
