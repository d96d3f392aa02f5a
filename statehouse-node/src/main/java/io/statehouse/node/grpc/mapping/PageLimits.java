package io.statehouse.node.grpc.mapping;

/**
 * The limits of one page of a listing.
 *
 * @param messageBytes the most that a whole answer has
 * @param pageBytes the page ends before the item with which it has more; its first item is let through
 * @param firstBytes a first item that has more is left to the next page too
 * @param cost of what is read for it
 */
record PageLimits(long messageBytes, long pageBytes, long firstBytes, ReadCost cost) {
    /** For a page that is an answer by itself. */
    static PageLimits ofMessage(long messageBytes) {
        return new PageLimits(messageBytes, messageBytes - PagedListing.HEAD_BYTES, Long.MAX_VALUE, new ReadCost());
    }
}
