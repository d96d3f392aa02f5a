package io.statehouse.memory;

import io.statehouse.client.Entry;
import io.statehouse.client.Json;
import io.statehouse.client.Listing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A snapshot of a conversation.
 *
 * @param moment the commit_ts of the state that was read
 * @param changed the commit that last changed it; 0 = the conversation does not exist
 * @param last the highest message number assigned so far
 * @param order the numbers of its messages, excluding those that a rejected request rolled back
 * @param items the stored messages by number; some may be no longer, or not yet, in {@code order}
 */
record Conversation(long moment, long changed, long last, List<Long> order, Map<Long, Json> items) {
    /** The key prefix of the messages; no other key of the agent has it. */
    static final String ITEMS = "chat/message";

    /** The key that lists the message numbers in order. */
    static final String ORDER = "chat/messages";

    static Conversation of(Listing<Entry> entries) {
        Map<Long, Json> items = new LinkedHashMap<>();
        long changed = 0;
        long last = 0;
        List<Long> order = List.of();
        for (Entry entry : entries) {
            if (entry.key().equals(ORDER)) {
                Map<String, ?> record = entry.require().toMap();
                changed = entry.commitTs();
                last = (Long) Objects.requireNonNull(record.get("last"));
                // The message keys sort before this key, so they have all been read.
                order = Items.numbers((List<?>) Objects.requireNonNull(record.get("items"))).stream()
                        .filter(items::containsKey)
                        .toList();
            } else {
                items.put(Long.valueOf(entry.key().substring(ITEMS.length() + 1)), entry.require());
            }
        }
        return new Conversation(entries.readTs(), changed, last, order, items);
    }

    static Json record(List<Long> order, long last) {
        return Json.of(Map.of("items", Items.ranges(order), "last", last));
    }

    /**
     * The state needed for the next save. It omits the message texts, because a thread may hold it for a long time.
     *
     * @param numbers assigns numbers to the next list of messages; single use
     */
    record Outline(long moment, long changed, List<Long> order, Items numbers) {}

    Outline outline() {
        Map<Long, Json> left = new LinkedHashMap<>(items);
        left.keySet().removeAll(Set.copyOf(order));
        Map<Long, String> marks = new LinkedHashMap<>();
        // Unreferenced items come first, so that none is reused after a message of the current list.
        left.forEach((number, message) -> marks.put(number, Items.mark(message)));
        order.forEach(number -> marks.put(number, Items.mark(Objects.requireNonNull(items.get(number)))));
        return new Outline(moment, changed, order, new Items(last, marks));
    }

    /** Returns the messages in order. */
    List<Json> messages() {
        return order.stream().map(items::get).toList();
    }
}
