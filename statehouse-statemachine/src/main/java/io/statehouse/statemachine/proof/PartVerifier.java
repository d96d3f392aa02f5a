package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.PartCodec;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import org.jspecify.annotations.Nullable;

/** Verifies that every part in use exists and matches its hash. A shared part is read only once. */
final class PartVerifier {
    /** Bounds a step, which may block other work. */
    private static final int BYTES_PER_STEP = 2 << 20;

    private final Rows rows;
    private KeyRange rest = PartCodec.allUses();
    private boolean isFinished;

    PartVerifier(Rows rows) {
        this.rows = rows;
    }

    boolean isFinished() {
        return isFinished;
    }

    /** Verifies the next parts; returns null if they are intact. */
    @Nullable
    Mismatch step(int partsMax) {
        try (Cursor cursor = rows.ascending(Table.READERS, rest)) {
            int parts = 0;
            for (int bytes = 0; bytes < BYTES_PER_STEP && parts < partsMax; parts++) {
                if (!cursor.advance()) {
                    isFinished = true;
                    return null;
                }
                PartCodec.Place place = PartCodec.placeOf(cursor.key());
                byte[] content = Parts.find(place, rows);
                if (content == null || !PartId.of(content).equals(place.part())) {
                    return new Mismatch(
                            KeyCodec.commitTsOfVersion(cursor.key()),
                            "a part of a large value is "
                                    + (content == null ? "missing" : "inconsistent with its hash"));
                }
                bytes += content.length;
                rest = rest.startingAt(place.afterUses());
                cursor.seek(place.afterUses());
            }
        }
        return null;
    }
}
