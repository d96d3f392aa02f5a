package io.statehouse.node.grpc.mapping;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.staging.Overlay;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetStatesResponse;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A validated GetStates request, whose keys, scans and followed references share one response of bounded size. */
public final class BatchRead {
    private final List<Key> keys;
    private final List<Scan> scans;
    private final String follow;
    private final ValueForm form;
    private final Overlay overlay;
    private final Set<String> namespaces = new LinkedHashSet<>();

    record Scan(Agent agent, PagedListing listing) {}

    BatchRead(List<Key> keys, List<Scan> scans, String follow, ValueForm form, Overlay overlay) {
        this.keys = keys;
        this.scans = scans;
        this.follow = follow;
        this.form = form;
        this.overlay = overlay;
        keys.forEach(key -> namespaces.add(key.agent().namespace()));
        scans.forEach(scan -> namespaces.add(scan.agent().namespace()));
    }

    Set<String> namespaces() {
        return namespaces;
    }

    GetStatesResponse read(StateView view, int responseBytesMax) {
        // The epoch is read first, so that an erasure that finishes during this read changes it for the next one.
        GetStatesResponse.Builder response = GetStatesResponse.newBuilder()
                .setReadTs(view.at().value())
                .setErasureEpoch(view.lastErasure().value());
        int scansLeft = scans.size();
        long left = (long) responseBytesMax - PagedListing.HEAD_BYTES - (long) PagedListing.PAGE_BYTES * scansLeft;
        var references = new References(follow);
        ReadCost starts = new ReadCost();
        for (Key key : keys) {
            StoredEntry entry = overlay.find(view, key);
            starts.readStartOfMany(entry, form);
            GetStateResponse result = ResultMapper.oneOfMany(view, key, entry, form);
            left -= (long) PagedListing.ITEM_OVERHEAD_BYTES + result.getSerializedSize();
            if (left < 0) {
                throw Refusals.limitExceeded(
                        "responseBytesMax (request fewer keys at once)", responseBytesMax, responseBytesMax + 1L);
            }
            response.addGets(result);
            references.collect(key.agent(), entry == null ? null : entry.value());
        }
        ReadCost cost = new ReadCost();
        for (Scan scan : scans) {
            PagedListing listing = scan.listing().sharing(left, scansLeft--, cost);
            ScanPrefixResponse result = listing.scan(view, overlay, scan.agent(), form);
            left += (long) PagedListing.PAGE_BYTES - PagedListing.ITEM_OVERHEAD_BYTES - result.getSerializedSize();
            PagedListing.requireRoom(left, responseBytesMax);
            response.addScans(result);
        }
        if (!follow.isEmpty()) {
            var followed = new FollowedEntries(view, overlay, form, left);
            boolean isComplete = references.ranges().stream().allMatch(followed::read) && references.isComplete();
            response.addAllFollowed(followed.entries()).setFollowedAll(isComplete);
        }
        return response.build();
    }
}
