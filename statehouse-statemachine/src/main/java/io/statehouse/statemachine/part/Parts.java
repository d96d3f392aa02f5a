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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which versions have which parts. A part is there as long as a version has it, or it waits for one: {@link PartUploads}.
 *
 * <p>The rows of uses follow from the journal, like all of {@link io.statehouse.statemachine.journal.JournalIndex}.
 */
public final class Parts {
    private static final byte[] EMPTY = new byte[0];

    private Parts() {}

    /** The content of a part; null when it is not here. */
    public static byte @Nullable [] find(Place place, Rows rows) {
        return rows.get(Table.READERS, place.ofContent());
    }

    /** Puts the uses of all parts that the versions of a commit have. */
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

    /** The parts of the value that a key got; mostly none. */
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
        return places;
    }

    static boolean isUsed(Place place, Rows rows) {
        return rows.first(Table.READERS, place.uses()) != null;
    }

    /** A version is gone. Its parts stay for a while: a caller that has just read it fetches them one by one. */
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

    /** Whether parts of versions that are gone are to be let go. */
    public static boolean isReleaseDue(Rows rows, long logWallMillis) {
        return nextReleased(rows, logWallMillis) != null;
    }

    /** One that waits for a time which is too far away was released before log time was set back. */
    private static @Nullable Row nextReleased(Rows rows, long logWallMillis) {
        Row first = rows.first(Table.READERS, PartCodec.allReleased());
        return first == null || PartCodec.untilOfReleased(first.key()) <= logWallMillis
                ? first
                : rows.first(Table.READERS, PartCodec.releasedAfter(logWallMillis + PartUploads.KEPT.toMillis()));
    }

    /** Lets go of the parts of a few versions that are gone, but for those that others have. */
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

    /** Puts the uses of a version that is gone: its parts are not yet. */
    public static void useReleased(Row released, WriteUnit unit) {
        byte[] version = PartCodec.versionOfReleased(released.key());
        of(PartCodec.namespaceOf(version), JsonBytes.ofTrusted(released.value()))
                .forEach(place -> unit.put(Table.READERS, place.ofUse(version), EMPTY));
    }

    /** The versions of a commit were taken back, and the rows that said what they use. */
    public static void takeBack(CommittedTransaction commit, WriteUnit unit) {
        Set<Place> places = new LinkedHashSet<>();
        commit.events().forEach(event -> places.addAll(of(event)));
        dropUnused(places, unit);
    }

    /** All are looked for before one is deleted: a unit sorts its rows anew for each look after a change. */
    static void dropUnused(Collection<Place> places, WriteUnit unit) {
        List<Place> unused = places.stream()
                .filter(place -> unit.get(Table.READERS, place.ofUpload()) == null && !isUsed(place, unit))
                .toList();
        unused.forEach(place -> unit.delete(Table.READERS, place.ofContent()));
    }
}
