package io.statehouse.statemachine.view;

import org.jspecify.annotations.Nullable;

/**
 * Selects one page of an ordered listing.
 *
 * @param prefix only names with this prefix; empty = all
 * @param after only names after this one; null = from the beginning
 * @param itemsMax the maximum number of items; {@link #ALL} = no limit, not even on skipped names without a value
 * @param bytesMax stop after the item with which names and values exceed this many bytes
 * @param order the sort order
 */
public record PageRequest(String prefix, @Nullable String after, int itemsMax, long bytesMax, Order order) {
    /** The sort order of a listing. */
    public enum Order {
        FIRST_NAME,
        LAST_NAME,
        /** Most recently written first; only for entries. Positions come from {@link #placeOf}. */
        NEWEST
    }

    /** Creates a request in ascending name order. */
    public PageRequest(String prefix, @Nullable String after, int itemsMax, long bytesMax) {
        this(prefix, after, itemsMax, bytesMax, Order.FIRST_NAME);
    }

    /** Returns an entry's position in the listing. Pass it as {@code after} to resume after that entry. */
    public String placeOf(NamedEntry entry) {
        return order == Order.NEWEST ? entry.entry().commitTs() + ":" + entry.name() : entry.name();
    }

    /** No item limit: the page ends only at the end of the listing or at the byte limit. */
    public static final int ALL = Integer.MAX_VALUE;
}
