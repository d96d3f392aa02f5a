package io.statehouse.node.grpc.mapping;

import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.staging.Overlay;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Splits a listing into pages that each fit in a message. */
record PagedListing(String prefix, int pageSize, @Nullable PageToken from, PageLimits room, Selection selection) {
    /** Bytes reserved for the fields of a response other than its items. */
    static final int HEAD_BYTES = 16 << 10;

    /** An item's tag and length. */
    static final int ITEM_OVERHEAD_BYTES = 6;

    /** Bytes reserved for each page that shares a response, mostly for its next-page token. */
    static final int PAGE_BYTES = 2 << 10;

    /** The position before the first name. */
    private static final String START = "";

    private static final int BYTES_PER_CHAR_MAX = 3;

    /**
     * Returns this listing limited to its share of a response that holds several listings.
     *
     * @param bytesLeft bytes available for this listing and the following ones
     * @param listingsLeft number of remaining listings, including this one
     */
    PagedListing sharing(long bytesLeft, int listingsLeft, ReadCost cost) {
        PageLimits shared = isWhole()
                ? new PageLimits(room.messageBytes(), bytesLeft, Long.MAX_VALUE, cost)
                : new PageLimits(room.messageBytes(), bytesLeft / listingsLeft, bytesLeft, cost);
        return new PagedListing(prefix, pageSize, from, shared, selection);
    }

    /** Returns whether the caller does not page, and so gets either the complete listing or an error. */
    private boolean isWhole() {
        return pageSize == 0 && selection.isAll();
    }

    /** Returns the maximum size of a Struct value that has a page to itself. */
    private long valueBytesMax() {
        return Math.max(1, room.messageBytes() - 2L * HEAD_BYTES);
    }

    private long bytesMax() {
        return Math.max(1, room.pageBytes());
    }

    PageRequest request() {
        return request(from == null ? selection.after(prefix) : from.after(), 0);
    }

    private PageRequest request(@Nullable String after, int found) {
        return new PageRequest(
                prefix, START.equals(after) ? null : after, itemsMax() - found, bytesMax(), selection.order());
    }

    private int itemsMax() {
        long left = from == null ? selection.limit() : from.left();
        return (int) Math.min(pageSize <= 0 ? Integer.MAX_VALUE : pageSize, left);
    }

    /** Returns the read point. Later pages are pinned to the commit at which the first page was read. */
    ReadPoint point(ReadOptions options) {
        return from == null
                ? ApiMapper.readPointOnTimeline(options)
                : new ReadPoint(new ReadPoint.Freshness.AtLeast(from.at()), new ReadPoint.Moment.AtCommit(from.at()));
    }

    ListPage<String> keys(StateView view, Overlay overlay, Agent agent) {
        return selection.isAll()
                ? overlay.keys(view, agent, request())
                : read(view, overlay, agent, NamedEntry::name, name -> (long) BYTES_PER_CHAR_MAX * name.length());
    }

    /** Reads a page of entries, ending it early if the values are larger on the wire than in the store. */
    ScanPrefixResponse scan(StateView view, Overlay overlay, Agent agent, ValueForm form) {
        ListPage<StateEntry> page = read(
                view, overlay, agent, named -> entry(agent.namespace(), named, form), StateEntry::getSerializedSize);
        ScanPrefixResponse.Builder response = ScanPrefixResponse.newBuilder()
                .setReadTs(view.at().value())
                .addAllEntries(page.items())
                .setNextPageToken(nextToken(view, page));
        return (selection.isAll() ? response : response.setListApplied(true)).build();
    }

    private StateEntry entry(String namespace, NamedEntry named, ValueForm form) {
        boolean isBegun = selection.isWhole() ? form.isStart() : selection.inspectsValues();
        if (isBegun && isInParts(named)) {
            if (isWhole() && room.cost().hasReadManyParts()) {
                throw Refusals.limitExceeded(
                        "largeValueStartsMax (set page_size to read more)",
                        ReadCost.PARTS_MAX,
                        ReadCost.PARTS_MAX + 1L);
            }
            room.cost().readPart();
        }
        return selection.isWhole()
                ? ResultMapper.entry(namespace, named, form, valueBytesMax())
                : selection.start(namespace, named, form.starts());
    }

    private static boolean isInParts(NamedEntry named) {
        JsonBytes value = named.entry().value();
        return value != null && value.isInParts();
    }

    /** Reads one page. If filters drop many entries, keeps scanning within the ReadCost budget. */
    private <T> ListPage<T> read(
            StateView view, Overlay overlay, Agent agent, Function<NamedEntry, T> itemOf, ToLongFunction<T> bytesOf) {
        List<T> items = new ArrayList<>();
        PageRequest request = request();
        String after = request.after();
        long bytes = 0;
        while (true) {
            ListPage<NamedEntry> page = overlay.scan(view, agent, request);
            for (NamedEntry named : page.items()) {
                room.cost().read(selection.bytesOf(named));
                if (selection.holds(named)) {
                    T item = itemOf.apply(named);
                    bytes += ITEM_OVERHEAD_BYTES + bytesOf.applyAsLong(item);
                    if (bytes > (items.isEmpty() ? room.firstBytes() : bytesMax())) {
                        return new ListPage<>(items, after == null ? START : after);
                    }
                    items.add(item);
                }
                after = request.placeOf(named);
                if (isInParts(named) && room.cost().hasReadManyParts() && !isWhole()) {
                    return new ListPage<>(items, after);
                }
            }
            after = page.next();
            if (after == null
                    || selection.isAll()
                    || items.size() >= itemsMax()
                    || !room.cost().mayContinue()) {
                return new ListPage<>(items, after);
            }
            request = request(after, items.size());
        }
    }

    String nextToken(StateView view, ListPage<?> page) {
        if (isWhole()) {
            requireWhole(page.next());
        }
        long limit = from == null ? selection.limit() : from.left();
        long left = limit == Selection.NO_LIMIT ? limit : limit - page.items().size();
        return page.next() == null || left <= 0 ? "" : new PageToken(view.at(), page.next(), left).encode();
    }

    /** Throws if an unpaged listing is incomplete, so that a partial result is never mistaken for a full one. */
    void requireWhole(@Nullable String next) {
        if (next != null) {
            requireRoom(-1, room.messageBytes());
        }
    }

    static void requireRoom(long left, long max) {
        if (left < 0) {
            throw Refusals.limitExceeded("responseBytesMax (set page_size to read more)", max, max + 1L);
        }
    }
}
