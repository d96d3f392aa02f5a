package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalValues;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;

/** Normalizes rows by inlining their values, so that rows written at different feature levels can be compared. */
public final class WholeRows {
    private WholeRows() {}

    /**
     * Returns the normalized value of a row.
     *
     * @param rows the store that holds the row
     * @throws io.statehouse.statemachine.StoreFailedException if the row is unreadable or refers to a missing value
     */
    public static byte[] valueOf(Table table, Row row, Rows rows) {
        return switch (table) {
            case VERSIONS -> EntryCodec.withValue(row, rows);
            case HEADS -> ofHead(withoutSize(row, rows), rows);
            default -> row.value();
        };
    }

    /** Removes the size that a head records, if it is right. A head with a wrong size then differs from every expected one. */
    private static Row withoutSize(Row row, Rows rows) {
        long valueBytes = HeadCodec.decodeValueBytes(row.value());
        if (valueBytes == 0) {
            return row;
        }
        KeyHead head = HeadCodec.decode(row.value());
        byte[] place = KeyCodec.ofVersion(row.key(), head.commitTs(), head.version());
        byte[] version = rows.get(Table.VERSIONS, place);
        boolean isRight = version != null && EntryCodec.decodeValueBytes(new Row(place, version)) == valueBytes;
        return isRight ? new Row(row.key(), HeadCodec.withValueBytes(row.value(), 0)) : row;
    }

    /**
     * Normalizes a head only if it refers to the same value as its version and is canonically encoded (bytes other than
     * 1 also decode as true). Any other head is returned unchanged, so it matches no expected row.
     */
    private static byte[] ofHead(Row row, Rows rows) {
        KeyHead head = HeadCodec.decode(row.value());
        int journalValue = HeadCodec.decodeJournalValue(row.value());
        if (journalValue == JournalValues.NONE) {
            return row.value();
        }
        byte[] version = rows.get(Table.VERSIONS, KeyCodec.ofVersion(row.key(), head.commitTs(), head.version()));
        boolean isAsWritten = version != null
                && EntryCodec.decodeJournalValue(version) == journalValue
                && Arrays.equals(HeadCodec.encode(head, journalValue), row.value());
        return isAsWritten ? HeadCodec.encode(head, JournalValues.NONE) : row.value();
    }
}
