package io.statehouse.client;

import java.util.List;

/**
 * One page of a listing.
 *
 * @param <T> the type of the items
 * @param items the items, in the listing's order
 * @param readTs the {@code commit_ts} of the snapshot that all pages of the listing share
 * @param nextToken the continuation token, or empty on the last page
 */
public record Page<T>(List<T> items, long readTs, String nextToken) {
    /** Creates an instance with immutable copies of the given collections. */
    public Page {
        items = List.copyOf(items);
    }

    /** {@return whether another page follows} */
    public boolean hasNext() {
        return !nextToken.isEmpty();
    }
}
