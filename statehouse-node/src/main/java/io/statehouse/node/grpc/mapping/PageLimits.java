package io.statehouse.node.grpc.mapping;

/**
 * The limits of one page of a listing.
 *
 * @param messageBytes maximum size of the whole response
 * @param pageBytes the page ends before the item that would exceed this size; the first item is exempt
 * @param firstBytes a first item larger than this is also deferred to the next page
 * @param cost accumulates the read work done for the page
 */
record PageLimits(long messageBytes, long pageBytes, long firstBytes, ReadCost cost) {
    /** Returns the limits for a page that has a response to itself. */
    static PageLimits ofMessage(long messageBytes) {
        return new PageLimits(messageBytes, messageBytes - PagedListing.HEAD_BYTES, Long.MAX_VALUE, new ReadCost());
    }
}
