package io.statehouse.langgraph4j;

import io.statehouse.client.Json;
import io.statehouse.memory.Items;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.bsc.langgraph4j.checkpoint.Checkpoint;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a checkpoint. Small values are inline; larger values and the elements of long lists are stored as
 * items and referenced by number, so appending one message to a thousand writes only that message.
 */
record CheckpointRecord(Map<String, @Nullable Object> fields) {
    private static final String STATE = "state";
    private static final String ITEM = "@item";
    private static final String ITEMS = "@items";

    /** The maximum length of an inline value, in characters of JSON. */
    private static final int SMALL = 256;

    /** The minimum average element length for splitting a list. Below it, the references cost more than they save. */
    private static final int ELEMENT_LENGTH_MIN = 64;

    static CheckpointRecord read(Json json) {
        return new CheckpointRecord(json.toMap());
    }

    static Json write(Checkpoint checkpoint, StateCodec codec, Items items) {
        Map<String, @Nullable Object> state = new TreeMap<>();
        checkpoint.getState().forEach((channel, value) -> state.put(channel, divide(codec.encode(value), items)));
        return Json.of(Map.of(
                "id",
                checkpoint.getId(),
                "node",
                checkpoint.getNodeId(),
                "next",
                checkpoint.getNextNodeId(),
                STATE,
                state));
    }

    private static Object divide(@Nullable Object value, Items items) {
        Json whole = Json.of(value);
        int characters = whole.text().length();
        if (characters <= SMALL) {
            return whole;
        }
        if (value instanceof List<?> elements && characters >= ELEMENT_LENGTH_MIN * elements.size()) {
            return Map.of(
                    ITEMS,
                    Items.ranges(items.name(elements.stream().map(Json::of).toList())));
        }
        return Map.of(ITEM, items.name(List.of(whole)).get(0));
    }

    String id() {
        return (String) Objects.requireNonNull(fields.get("id"));
    }

    private Map<?, ?> state() {
        return (Map<?, ?>) Objects.requireNonNull(fields.get(STATE));
    }

    /** Returns the numbers of the items that this checkpoint references. */
    List<Long> items() {
        List<Long> all = new ArrayList<>();
        for (Object value : state().values()) {
            if (value instanceof Map<?, ?> map && map.get(ITEMS) instanceof List<?> ranges) {
                all.addAll(Items.numbers(ranges));
            } else if (value instanceof Map<?, ?> map && map.get(ITEM) instanceof Long number) {
                all.add(number);
            }
        }
        return all;
    }

    Checkpoint checkpoint(StateCodec codec, Map<Long, Json> items) {
        Map<String, @Nullable Object> state = new HashMap<>();
        state().forEach((channel, value) -> state.put((String) channel, codec.decode(join(value, items))));
        return Checkpoint.builder()
                .id(id())
                .nodeId((String) fields.get("node"))
                .nextNodeId((String) fields.get("next"))
                .state(state)
                .build();
    }

    private static @Nullable Object join(@Nullable Object value, Map<Long, Json> items) {
        if (value instanceof Map<?, ?> map && map.get(ITEMS) instanceof List<?> ranges) {
            List<@Nullable Object> elements = new ArrayList<>();
            Items.numbers(ranges).forEach(number -> elements.add(item(number, items)));
            return elements;
        }
        return value instanceof Map<?, ?> map && map.get(ITEM) instanceof Long number ? item(number, items) : value;
    }

    private static @Nullable Object item(long number, Map<Long, Json> items) {
        return Objects.requireNonNull(items.get(number)).toJava();
    }
}
