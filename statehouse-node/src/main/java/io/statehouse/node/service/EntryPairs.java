package io.statehouse.node.service;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Iterates over two agents, or one agent at two points in time, and pairs their entries by key. */
public final class EntryPairs {
    private static final int NAMES_PER_STEP = 256;
    private static final long BYTES_PER_STEP = 1 << 20;
    public static final Comparator<String> BYTE_ORDER =
            (a, b) -> Arrays.compareUnsigned(a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

    private EntryPairs() {}

    /** One side of the comparison: an agent in a view. */
    public record Side(StateView view, Agent agent) {
        private ListPage<NamedEntry> scan(@Nullable String after) {
            return view.scan(agent, new PageRequest("", after, NAMES_PER_STEP, BYTES_PER_STEP));
        }

        /** Returns the key's entry, or null if it has no value. */
        public @Nullable StoredEntry find(String name) {
            StoredEntry entry = view.find(agent.key(name));
            return isNothing(entry) ? null : entry;
        }
    }

    public static boolean isNothing(@Nullable StoredEntry entry) {
        return entry == null || entry.isTombstone();
    }

    /** Returns whether two entries have the same value and expiry, or are both absent. */
    public static boolean isSame(@Nullable StoredEntry one, @Nullable StoredEntry other) {
        if (one == null || other == null || one.isTombstone() || other.isTombstone()) {
            return isNothing(one) && isNothing(other);
        }
        return Objects.equals(one.value(), other.value()) && one.expiresMillis() == other.expiresMillis();
    }

    /** A key's entries on both sides; null where it has no value. */
    public record Pair(
            String name,
            @Nullable StoredEntry before,
            @Nullable StoredEntry after) {
        /** Returns whether both sides have identical bytes or are both absent. */
        public boolean isSame() {
            if (before == null || after == null) {
                return before == null && after == null;
            }
            return Objects.equals(before.value(), after.value());
        }
    }

    /** Returns the wanted pairs from the next bounded page of keys, in byte order. */
    public static ListPage<Pair> step(Side before, Side after, @Nullable String from, Predicate<Pair> isWanted) {
        ListPage<NamedEntry> left = before.scan(from);
        ListPage<NamedEntry> right = after.scan(from);
        String last = smaller(left.next(), right.next());
        TreeMap<String, Pair> pairs = new TreeMap<>(BYTE_ORDER);
        for (NamedEntry entry : left.items()) {
            pairs.put(entry.name(), new Pair(entry.name(), entry.entry(), null));
        }
        for (NamedEntry entry : right.items()) {
            Pair known = pairs.get(entry.name());
            StoredEntry was = known == null ? null : known.before();
            pairs.put(entry.name(), new Pair(entry.name(), was, entry.entry()));
        }
        // Keys after the end of the shorter page have been read on one side only.
        var seen = last == null ? pairs : pairs.headMap(last, true);
        return new ListPage<>(seen.values().stream().filter(isWanted).toList(), last);
    }

    private static @Nullable String smaller(@Nullable String left, @Nullable String right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return BYTE_ORDER.compare(left, right) <= 0 ? left : right;
    }
}
