package io.statehouse.statemachine.part;

import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.codec.PartCodec.Place;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which versions use which parts. A part is stored while a version uses it or it is pending in {@link
 * PartUploads}.
 *
 * <p>The use rows are derived from the journal, like those of {@link io.statehouse.statemachine.journal.JournalIndex}.
 */
public final class Parts {
    private static final byte[] EMPTY = new byte[0];

    private Parts() {}

    /** Returns the content of a part; null if it is not stored. */
    public static byte @Nullable [] find(Place place, Rows rows) {
        return rows.get(Table.READERS, place.ofContent());
    }

    /** Writes a use row for each part of each version in a commit. */
    public static void use(CommittedTransaction commit, WriteUnit unit) {
        for (KeyEvent event : commit.events()) {
            for (Place place : of(event)) {
                unit.put(Table.READERS, place.ofUse(versionOf(event, commit)), EMPTY);
            }
        }
    }

    private static byte[] versionOf(KeyEvent event, CommittedTransaction commit) {
        return KeyCodec.ofVersion(KeyCodec.ofKey(event.key()), commit.commitTs(), event.version());
    }

    /** Returns the parts of the value that an event wrote; usually there are none. */
    static Set<Place> of(KeyEvent event) {
        return event instanceof KeyEvent.EntryPut put ? of(put.key().agent().namespace(), put.value()) : Set.of();
    }

    private static Set<Place> of(String namespace, JsonBytes value) {
        if (!value.isInParts()) {
            return Set.of();
        }
        Set<Place> places = new LinkedHashSet<>();
        for (PartId part : value.parts().parts()) {
            places.add(new Place(namespace, part));
        }
        return Collections.unmodifiableSet(places);
    }

    static boolean isUsed(Place place, Rows rows) {
        return rows.first(Table.READERS, place.uses()) != null;
    }

    /** Schedules the release of a removed version's parts. The delay lets a reader finish fetching them one by one. */
    public static void release(byte[] version, JsonBytes value, long logWallMillis, WriteUnit unit) {
        if (value.isInParts()) {
            byte[] row = PartCodec.ofReleased(logWallMillis + PartUploads.KEPT.toMillis(), version);
            unit.put(Table.READERS, row, value.stored());
        }
    }

    /**
     * Ends a version's use of its parts at once, and deletes those that nothing else needs.
     *
     * @param isErasedToo tells whether the same erasure covers another version, given the key of its row
     * @return the number of parts that stay for data outside the erasure
     */
    public static int erase(byte[] version, JsonBytes value, Predicate<byte[]> isErasedToo, WriteUnit unit) {
        Set<Place> places = of(PartCodec.namespaceOf(version), value);
        places.forEach(place -> unit.delete(Table.READERS, place.ofUse(version)));
        int shared = 0;
        for (Place place : places) {
            Row use = unit.first(Table.READERS, place.uses());
            boolean stays = use == null
                    ? unit.get(Table.READERS, place.ofUpload()) != null
                    : !isErasedToo.test(place.versionOfUse(use.key()));
            shared += stays ? 1 : 0;
        }
        dropUnused(places, unit);
        return shared;
    }

    /** Returns whether the parts of a removed version are due to be deleted. */
    public static boolean isReleaseDue(Rows rows, long logWallMillis) {
        return nextReleased(rows, logWallMillis) != null;
    }

    /** Returns the next due release. One that is too far in the future predates a log time reset and is also due. */
    private static @Nullable Row nextReleased(Rows rows, long logWallMillis) {
        Row first = rows.first(Table.READERS, PartCodec.allReleased());
        return first == null || PartCodec.untilOfReleased(first.key()) <= logWallMillis
                ? first
                : rows.first(Table.READERS, PartCodec.releasedAfter(logWallMillis + PartUploads.KEPT.toMillis()));
    }

    /** Deletes the parts of a bounded number of removed versions, except parts that are still in use. */
    public static void dropReleased(long logWallMillis, int versionsMax, Allowance parts, WriteUnit unit) {
        for (int versions = 0; versions < versionsMax && parts.hasRoom(); versions++) {
            Row next = nextReleased(unit, logWallMillis);
            if (next == null) {
                return;
            }
            byte[] version = PartCodec.versionOfReleased(next.key());
            Set<Place> places = of(PartCodec.namespaceOf(version), JsonBytes.ofTrusted(next.value()));
            places.forEach(place -> unit.delete(Table.READERS, place.ofUse(version)));
            unit.delete(Table.READERS, next.key());
            parts.spend(places.size());
            dropUnused(places, unit);
        }
    }

    /** Writes the use rows of a removed version whose parts have not been deleted yet. */
    public static void useReleased(Row released, WriteUnit unit) {
        byte[] version = PartCodec.versionOfReleased(released.key());
        of(PartCodec.namespaceOf(version), JsonBytes.ofTrusted(released.value()))
                .forEach(place -> unit.put(Table.READERS, place.ofUse(version), EMPTY));
    }

    /** Deletes the unused parts of a rolled-back commit. Its versions and use rows must already be deleted. */
    public static void rollBack(CommittedTransaction commit, WriteUnit unit) {
        Set<Place> places = new LinkedHashSet<>();
        commit.events().forEach(event -> places.addAll(of(event)));
        dropUnused(places, unit);
    }

    /** Finds all unused parts before deleting any, because a unit re-sorts its rows on each seek after a write. */
    static void dropUnused(Collection<Place> places, WriteUnit unit) {
        List<Place> unused = places.stream()
                .filter(place -> unit.get(Table.READERS, place.ofUpload()) == null && !isUsed(place, unit))
                .toList();
        unused.forEach(place -> unit.delete(Table.READERS, place.ofContent()));
    }
}
