package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.KeyIndexCodec;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Verifies that the key index has exactly the rows implied by the heads. */
final class KeyIndexVerifier {
    private final Rows rows;
    private final CommitTs target;

    /** The unread ranges of the heads and then of the index; null = finished. */
    private @Nullable KeyRange heads = KeyRange.all();

    private @Nullable KeyRange index = KeyIndexCodec.all();

    /** The number of index rows implied by the heads, minus those counted in the index. */
    private long uncounted;

    KeyIndexVerifier(Rows rows, CommitTs target) {
        this.rows = rows;
        this.target = target;
    }

    boolean isFinished() {
        return index == null;
    }

    /** Checks the next rows; returns null if nothing is wrong with them. */
    @Nullable
    Mismatch step(int rowsMax) {
        return heads != null ? checkHeads(heads, rowsMax) : countIndex(Objects.requireNonNull(index), rowsMax);
    }

    private @Nullable Mismatch checkHeads(KeyRange rest, int rowsMax) {
        try (Cursor cursor = rows.ascending(Table.HEADS, rest)) {
            for (int read = 0; read < rowsMax; read++) {
                if (!cursor.advance()) {
                    heads = null;
                    return null;
                }
                Mismatch mismatch = check(cursor.key(), cursor.value());
                if (mismatch != null) {
                    return mismatch;
                }
            }
            heads = rest.startingAfter(cursor.key());
        }
        return null;
    }

    private @Nullable Mismatch check(byte[] key, byte[] head) {
        try {
            for (Row wanted : KeyIndexer.rowsOf(key, head, rows)) {
                uncounted++;
                if (!Arrays.equals(rows.get(Table.META, wanted.key()), wanted.value())) {
                    return new Mismatch(
                            HeadCodec.decode(head).commitTs(), "a row of the key index is missing or differs");
                }
            }
            return null;
        } catch (StoreFailedException e) {
            return new Mismatch(target, "a row of table heads cannot be read or belongs to no key");
        }
    }

    private @Nullable Mismatch countIndex(KeyRange rest, int rowsMax) {
        try (Cursor cursor = rows.ascending(Table.META, rest)) {
            for (int read = 0; read < rowsMax; read++) {
                if (!cursor.advance()) {
                    index = null;
                    return null;
                }
                if (uncounted-- == 0) {
                    return new Mismatch(target, "the key index has a row that belongs to no key");
                }
            }
            index = rest.startingAfter(cursor.key());
        }
        return null;
    }
}
