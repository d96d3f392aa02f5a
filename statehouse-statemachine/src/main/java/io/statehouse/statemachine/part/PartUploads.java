package io.statehouse.statemachine.part;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.codec.BulkCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.codec.PartCodec.Place;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.FieldRules;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.Sizes;
import io.statehouse.statemachine.command.StorePart;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks parts that were uploaded for future commits. A part is kept until its commit is decided or it expires in log
 * time.
 *
 * <p>Confined to the apply thread. The in-memory state mirrors the rows, so counting parts and finding expired ones
 * needs no reads.
 */
public final class PartUploads {
    /** The time that a part waits for its commit; longer than uploading the largest transaction over a slow link. */
    public static final Duration KEPT = Duration.ofMinutes(15);

    private final Limits limits;
    private final Map<Place, Waiting> waiting = new HashMap<>();
    private final TreeMap<Long, Set<Place>> byTime = new TreeMap<>();
    private final Map<Upload, Begun> uploads = new HashMap<>();
    private final Map<String, Integer> takenInNamespace = new HashMap<>();
    private final Map<String, Integer> takenByCaller = new HashMap<>();
    private int taken;

    /** Parts sent together. The first reserves capacity for all, so an upload in progress never waits for another. */
    private record Upload(String namespace, String id, int parts) {}

    /**
     * An upload with pending parts.
     *
     * @param caller the sender of the first part, who is charged for all because the rest may use another connection
     */
    private record Begun(String caller, int parts) {}

    private record Waiting(Upload upload, String caller, long untilMillis) {}

    /** Read by other threads. */
    private volatile long nextMillis = Long.MAX_VALUE;

    /**
     * Loads the pending uploads.
     *
     * @param store the store that holds the parts; from now on only this object may add parts to it
     */
    public PartUploads(Limits limits, Store store) {
        this.limits = limits;
        for (Row row : store.all(Table.READERS, PartCodec.allUploads())) {
            Place place = PartCodec.placeOf(row.key());
            remember(place, decode(place, row.value()));
        }
    }

    /**
     * Returns when the next uncommitted part expires, in epoch milliseconds; {@code Long.MAX_VALUE} if there is none.
     */
    public long nextMillis() {
        return nextMillis;
    }

    /**
     * Stores a part, or renews its expiry if it is already stored.
     *
     * @param quotaBytes the namespace's byte quota; 0 = none
     */
    public Reply store(StorePart part, long logWallMillis, long quotaBytes, WriteUnit unit) {
        Reply broken = firstViolation(part);
        if (broken != null) {
            return broken;
        }
        Place place = new Place(part.namespace(), PartId.of(part.content()));
        Upload upload = part.upload().isEmpty()
                ? new Upload(part.namespace(), place.part().sha256(), 1)
                : new Upload(part.namespace(), part.upload(), Math.max(1, part.uploadParts()));
        Begun begun = uploads.get(upload);
        String caller = begun == null ? part.caller() : begun.caller();
        Waiting known = waiting.get(place);
        Reply full = known != null && known.upload().equals(upload) ? null : firstExceeded(upload, caller, quotaBytes);
        if (full != null) {
            return full;
        }
        if (known == null) {
            unit.put(Table.READERS, place.ofContent(), part.content());
        }
        forget(place);
        Waiting now = new Waiting(upload, caller, logWallMillis + KEPT.toMillis());
        unit.put(Table.READERS, place.ofUpload(), encode(now));
        remember(place, now);
        return new Reply.Done();
    }

    /** Returns the limit that one more part of the upload would exceed; null if it fits. */
    private @Nullable Reply firstExceeded(Upload upload, String caller, long quotaBytes) {
        int more = Math.max(upload.parts(), partsOf(upload) + 1) - roomOf(upload);
        int inNamespace = takenInNamespace.getOrDefault(upload.namespace(), 0) + more;
        int own = Math.max(inNamespace, takenByCaller.getOrDefault(caller, 0) + more);
        if (more > 0 && own > limits.uploadedPartsMax() - taken - more) {
            return new Reply.LimitExceeded(Limits.UPLOADED_PARTS, limits.uploadedPartsMax(), own);
        }
        // The last part of a value may be small.
        long bytes = (inNamespace - 1L) * limits.partBytes();
        return quotaBytes > 0 && more > 0 && bytes > quotaBytes
                ? new Reply.LimitExceeded(Limits.BYTES_QUOTA, quotaBytes, bytes, upload.namespace())
                : null;
    }

    private int roomOf(Upload upload) {
        int here = partsOf(upload);
        return here == 0 ? 0 : Math.max(upload.parts(), here);
    }

    private int partsOf(Upload upload) {
        Begun begun = uploads.get(upload);
        return begun == null ? 0 : begun.parts();
    }

    private static byte[] encode(Waiting waiting) {
        byte[] id = waiting.upload().id().getBytes(StandardCharsets.UTF_8);
        byte[] caller = waiting.caller().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + id.length + caller.length)
                .putLong(waiting.untilMillis())
                .putInt(waiting.upload().parts())
                .putInt(id.length)
                .put(id)
                .put(caller)
                .array();
    }

    private static Waiting decode(Place place, byte[] row) {
        ByteBuffer bytes = ByteBuffer.wrap(row);
        long until = bytes.getLong();
        int parts = bytes.getInt();
        byte[] id = new byte[bytes.getInt()];
        bytes.get(id);
        Upload upload = new Upload(place.namespace(), new String(id, StandardCharsets.UTF_8), parts);
        return new Waiting(upload, StandardCharsets.UTF_8.decode(bytes).toString(), until);
    }

    private @Nullable Reply firstViolation(StorePart part) {
        FieldRules rules = new FieldRules(limits);
        rules.id("namespace", part.namespace());
        rules.require(part.content().length > 0, "content", "is empty");
        rules.atMost("idBytesMax", limits.idBytesMax(), Sizes.of(part.upload()));
        rules.require(
                part.uploadParts() >= 0 && part.uploadParts() <= limits.uploadedPartsMax(),
                "upload_parts",
                "is not 0 to " + limits.uploadedPartsMax());
        rules.atMost("partBytes", limits.partBytes(), part.content().length);
        return rules.violation();
    }

    /** Returns the first key of a proposed commit whose value has a missing part; null if all parts are present. */
    public @Nullable Key firstWithMissingPart(List<KeyEvent> events, Rows rows) {
        for (KeyEvent event : events) {
            for (Place place : Parts.of(event)) {
                if (!waiting.containsKey(place) && !Parts.isUsed(place, rows)) {
                    return event.key();
                }
            }
        }
        return null;
    }

    /** Removes a commit's parts from the pending uploads. Their use rows must already be in the unit. */
    public void committed(List<KeyEvent> events, WriteUnit unit) {
        for (KeyEvent event : events) {
            for (Place place : Parts.of(event)) {
                if (waiting.containsKey(place)) {
                    forget(place);
                    unit.delete(Table.READERS, place.ofUpload());
                }
            }
        }
    }

    /**
     * Frees the parts that were uploaded for a decided commit and not stored, such as after a conflict. Parts that were uploaded
     * again for another commit stay.
     */
    public void decided(CommitTransaction commit, WriteUnit unit) {
        List<Place> over = new ArrayList<>();
        for (KeyOperation operation : commit.operations()) {
            LargeValue value = operation.largeValue();
            for (PartId part : value == null ? List.<PartId>of() : value.parts()) {
                Place place = new Place(operation.key().agent().namespace(), part);
                Waiting known = waiting.get(place);
                if (known != null && known.upload().id().equals(commit.txnId().value())) {
                    over.add(place);
                }
            }
        }
        release(over, unit);
    }

    /** Returns the transaction that the parts of a bulk commit hold; null when a part is missing. */
    public static @Nullable CommitTransaction transaction(BulkCommit bulk, Rows rows) {
        List<byte[]> contents = new ArrayList<>();
        for (PartId part : bulk.parts()) {
            byte[] content = Parts.find(new Place(bulk.namespace(), part), rows);
            if (content == null) {
                return null;
            }
            contents.add(content);
        }
        return BulkCodec.decode(bulk.txnId(), contents);
    }

    /** Frees everything that was uploaded for a decided bulk commit in its namespace, the serialized transaction included. */
    public void decided(BulkCommit bulk, WriteUnit unit) {
        List<Place> over = new ArrayList<>();
        waiting.forEach((place, part) -> {
            if (place.namespace().equals(bulk.namespace())
                    && part.upload().id().equals(bulk.txnId().value())) {
                over.add(place);
            }
        });
        release(over, unit);
    }

    /**
     * Releases expired parts, and parts that were uploaded while log time was far ahead and has since been set back.
     */
    public void expire(long logWallMillis, WriteUnit unit) {
        List<Place> over = new ArrayList<>();
        byTime.headMap(logWallMillis, true).values().forEach(over::addAll);
        byTime.tailMap(logWallMillis + KEPT.toMillis(), false).values().forEach(over::addAll);
        release(over, unit);
    }

    private void release(List<Place> over, WriteUnit unit) {
        if (!over.isEmpty()) {
            over.forEach(this::forget);
            over.forEach(place -> unit.delete(Table.READERS, place.ofUpload()));
            Parts.dropUnused(over, unit);
        }
    }

    private void remember(Place place, Waiting now) {
        Upload upload = now.upload();
        int before = roomOf(upload);
        waiting.put(place, now);
        uploads.put(upload, new Begun(now.caller(), partsOf(upload) + 1));
        byTime.computeIfAbsent(now.untilMillis(), time -> new LinkedHashSet<>()).add(place);
        take(now, roomOf(upload) - before);
    }

    private void forget(Place place) {
        Waiting known = waiting.remove(place);
        if (known != null) {
            Upload upload = known.upload();
            int before = roomOf(upload);
            uploads.computeIfPresent(
                    upload, (same, begun) -> begun.parts() == 1 ? null : new Begun(begun.caller(), begun.parts() - 1));
            byTime.computeIfPresent(
                    known.untilMillis(), (time, places) -> places.remove(place) && places.isEmpty() ? null : places);
            take(known, roomOf(upload) - before);
        }
    }

    private void take(Waiting part, int more) {
        taken += more;
        take(takenInNamespace, part.upload().namespace(), more);
        if (!part.caller().isEmpty()) {
            take(takenByCaller, part.caller(), more);
        }
        nextMillis = byTime.isEmpty() ? Long.MAX_VALUE : byTime.firstKey();
    }

    private static void take(Map<String, Integer> shares, String owner, int more) {
        shares.merge(owner, more, Integer::sum);
        shares.remove(owner, 0);
    }
}
