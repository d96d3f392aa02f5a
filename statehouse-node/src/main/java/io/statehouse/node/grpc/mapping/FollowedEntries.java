package io.statehouse.node.grpc.mapping;

import io.statehouse.node.service.EntryPairs;
import io.statehouse.node.staging.Overlay;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;

/** Reads the entries of key ranges until the response is full or the work limit is reached. */
final class FollowedEntries {
    private static final int KEYS_MAX = 10_000;

    /** Pages double in size, so that a range reads at most about as many keys beyond its end as within it. */
    private static final int FIRST_PAGE_KEYS = 16;

    private static final int PAGE_KEYS_MAX = 1_024;
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /** Bounds the pages that end without reaching the end of their range, such as pages of deleted keys. */
    private static final int FURTHER_PAGES_MAX = 128;

    private final StateView view;
    private final Overlay overlay;
    private final ValueForm form;
    private final ReadCost cost = new ReadCost();
    private final List<StateEntry> entries = new ArrayList<>();
    private long bytesLeft;
    private int furtherPages;

    FollowedEntries(StateView view, Overlay overlay, ValueForm form, long bytesMax) {
        this.view = view;
        this.overlay = overlay;
        this.form = form;
        this.bytesLeft = bytesMax;
    }

    List<StateEntry> entries() {
        return entries;
    }

    /** Adds the entries of a range. Returns false if a limit was reached before its end. */
    boolean read(References.Range range) {
        if (isBeyond(range, range.first())) {
            return true;
        }
        // A listing starts after a key, so the inclusive lower bound is read separately.
        String after = range.first().equals(range.prefix()) ? null : range.first();
        if (after != null && !addIfPresent(range, after)) {
            return false;
        }
        for (int keys = FIRST_PAGE_KEYS; ; keys = Math.min(2 * keys, PAGE_KEYS_MAX)) {
            ListPage<NamedEntry> page =
                    overlay.scan(view, range.agent(), new PageRequest(range.prefix(), after, keys, PAGE_BYTES_MAX));
            for (NamedEntry named : page.items()) {
                if (isBeyond(range, named.name())) {
                    return true;
                }
                if (!add(range, named)) {
                    return false;
                }
            }
            after = page.next();
            if (after == null || after.equals(range.last()) || isBeyond(range, after)) {
                return true;
            }
            if (++furtherPages > FURTHER_PAGES_MAX) {
                return false;
            }
        }
    }

    private static boolean isBeyond(References.Range range, String key) {
        return range.last() != null && EntryPairs.BYTE_ORDER.compare(key, range.last()) > 0;
    }

    private boolean addIfPresent(References.Range range, String key) {
        StoredEntry entry = overlay.find(view, range.agent().key(key));
        return entry == null || entry.isTombstone() || add(range, new NamedEntry(key, entry));
    }

    private boolean add(References.Range range, NamedEntry named) {
        if (entries.size() == KEYS_MAX || cost.hasReadManyParts()) {
            return false;
        }
        cost.readStart(named.entry().value(), form);
        // No size limit for a Struct here: one that does not fit ends the list instead of being replaced by an error.
        StateEntry entry = ResultMapper.entry(range.agent().namespace(), named, form, Long.MAX_VALUE);
        bytesLeft -= (long) PagedListing.ITEM_OVERHEAD_BYTES + entry.getSerializedSize();
        return bytesLeft >= 0 && entries.add(entry);
    }
}
