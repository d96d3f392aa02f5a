package io.statehouse.statemachine.json;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ordered members of an object, stored in one array. Most objects are small, so a hash table would dominate their
 * memory use.
 *
 * <p>Only {@link #set} modifies the map. A JsonObject does not copy it, so it must not be modified once the object is
 * created.
 */
final class ObjectMembers extends AbstractMap<String, JsonNode> {
    private static final int TYPICAL_MEMBERS = 4;

    /** The most members that are searched linearly. Larger objects use a hash table. */
    private static final int SEARCHED_MAX = 8;

    /** Each name is followed by its value. */
    private Object[] slots;

    private int size;
    private @Nullable Map<String, Integer> positions;

    ObjectMembers() {
        slots = new Object[2 * TYPICAL_MEMBERS];
    }

    ObjectMembers(Map<String, JsonNode> members) {
        if (members instanceof ObjectMembers other) {
            slots = other.slots.clone();
            size = other.size;
            positions = other.positions == null ? null : new HashMap<>(other.positions);
        } else {
            slots = new Object[2 * members.size()];
            members.forEach(this::add);
        }
    }

    /** Replaces a member's value in place, or appends a new member. Returns false if it replaced a value. */
    boolean set(String name, JsonNode value) {
        int position = positionOf(name);
        if (position < 0) {
            add(name, value);
        } else {
            slots[2 * position + 1] = value;
        }
        return position < 0;
    }

    private void add(String name, JsonNode value) {
        if (2 * size == slots.length) {
            slots = Arrays.copyOf(slots, 2 * Math.max(TYPICAL_MEMBERS, 2 * size));
        }
        slots[2 * size] = name;
        slots[2 * size + 1] = value;
        size++;
        if (size > SEARCHED_MAX) {
            if (positions == null) {
                positions = new HashMap<>();
            }
            for (int position = positions.size(); position < size; position++) {
                positions.put(name(position), position);
            }
        }
    }

    private int positionOf(@Nullable Object name) {
        if (positions != null) {
            return positions.getOrDefault(name, -1);
        }
        for (int position = 0; position < size; position++) {
            if (name(position).equals(name)) {
                return position;
            }
        }
        return -1;
    }

    /** Returns a copy sorted by member name. */
    ObjectMembers sorted() {
        String[] names = new String[size];
        Arrays.setAll(names, this::name);
        Arrays.sort(names);
        var sorted = new ObjectMembers();
        for (String name : names) {
            sorted.add(name, value(positionOf(name)));
        }
        return sorted;
    }

    String name(int position) {
        return (String) slots[2 * position];
    }

    JsonNode value(int position) {
        return (JsonNode) slots[2 * position + 1];
    }

    @Override
    public @Nullable JsonNode get(@Nullable Object name) {
        int position = positionOf(name);
        return position < 0 ? null : value(position);
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return positionOf(name) >= 0;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Entry<String, JsonNode>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, JsonNode>> iterator() {
                return new InOrder();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    private final class InOrder implements Iterator<Entry<String, JsonNode>> {
        private int position;

        @Override
        public boolean hasNext() {
            return position < size;
        }

        @Override
        public Entry<String, JsonNode> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            position++;
            return new SimpleImmutableEntry<>(name(position - 1), value(position - 1));
        }
    }
}
