package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.EntryRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes rows of the version table. The commit_ts is stored only in the row key, and the value may be in
 * the journal (see {@link JournalValues}).
 */
public final class EntryCodec {
    private static final byte[] NO_VALUE = new byte[0];

    private EntryCodec() {}

    /**
     * Encodes the row of a version.
     *
     * @param journalValue the number of the journal value to refer to, or {@link JournalValues#NONE} to store it inline
     */
    public static byte[] encode(KeyEvent event, CommittedTransaction commit, int journalValue) {
        return switch (event) {
            case KeyEvent.EntryPut put -> encode(put, commit, journalValue);
            case KeyEvent.EntryDeleted deleted ->
                header(deleted, commit).build().toByteArray();
            case KeyEvent.EntryErased erased -> throw new IllegalArgumentException("an erased version has no row");
        };
    }

    private static byte[] encode(KeyEvent.EntryPut put, CommittedTransaction commit, int journalValue) {
        EntryRow.Builder row = journalValue == JournalValues.NONE
                ? header(put, commit).setJson(Stored.wrap(put.value()))
                : EntryRow.newBuilder()
                        .setVersion(put.version())
                        .setExpiresMs(put.expiresMillis())
                        .setJournalValue(journalValue)
                        .setJournalValueBytes(put.value().size());
        return row.build().toByteArray();
    }

    /** Encodes an inline row without its value. The state digest covers this header and the value's hash. */
    public static byte[] encodeHeader(KeyEvent event, CommittedTransaction commit) {
        return header(event, commit).build().toByteArray();
    }

    /**
     * Decodes a version.
     *
     * @param rows the store that contains the row, used to read the journal
     * @return null if retention has removed the version since its row was read
     */
    public static @Nullable StoredEntry decode(Row row, Rows rows) {
        EntryRow stored = parse(row.value());
        CommitTs at = KeyCodec.commitTsOfVersion(row.key());
        if (stored.getJournalValue() != JournalValues.NONE) {
            KeyHead head = new KeyHead(stored.getVersion(), at, true, stored.getExpiresMs());
            return decode(head, stored.getJournalValue(), rows);
        }
        return new StoredEntry(
                stored.hasJson() ? Stored.json(stored.getJson()) : null,
                stored.getVersion(),
                at,
                stored.getWallMs(),
                new TxnId(stored.getTxnId()),
                stored.getExpiresMs());
    }

    /** Reads a version from its head and the journal. Returns null if retention has removed it. */
    public static @Nullable StoredEntry decode(KeyHead head, int journalValue, Rows rows) {
        JournalValue found = JournalValue.find(head.commitTs(), journalValue, rows);
        return found == null
                ? null
                : new StoredEntry(
                        found.value(),
                        head.version(),
                        head.commitTs(),
                        found.wallMillis(),
                        found.txnId(),
                        head.expiresMillis());
    }

    public static KeyHead decodeHead(Row row) {
        EntryRow stored = parse(row.value());
        return new KeyHead(
                stored.getVersion(),
                KeyCodec.commitTsOfVersion(row.key()),
                stored.hasJson() || stored.getJournalValue() != JournalValues.NONE,
                stored.getExpiresMs());
    }

    /** Returns the number of the journal value that a row refers to, or {@link JournalValues#NONE} if it has none. */
    public static int decodeJournalValue(byte[] row) {
        return parse(row).getJournalValue();
    }

    /** Returns the size of a version's value, whether inline or in parts, or -1 if it has no value. */
    public static long decodeValueBytes(Row row) {
        EntryRow stored = parse(row.value());
        if (stored.getJournalValue() != JournalValues.NONE) {
            return stored.getJournalValueBytes();
        }
        return stored.hasJson() ? Stored.sizeOf(stored.getJson()) : -1;
    }

    /**
     * Returns the row with its value inlined.
     *
     * @param rows the store that contains the row, used to read the journal
     * @throws StoreFailedException if the row is not a version row or refers to a missing value
     */
    public static byte[] withValue(Row row, Rows rows) {
        EntryRow stored = parse(row.value());
        return stored.getJournalValue() == JournalValues.NONE
                ? row.value()
                : withValue(stored, row, rows).toByteArray();
    }

    /**
     * The result of adding a version row to a digest, which does not depend on where the value is stored.
     *
     * @param value the row's value; null if it has none
     */
    public record Sum(StateDigest digest, @Nullable JsonBytes value) {}

    /** Adds a row of the version table to a digest. */
    public static Sum add(StateDigest digest, Row row, Rows rows) {
        EntryRow stored = parse(row.value());
        EntryRow whole = stored.getJournalValue() == JournalValues.NONE ? stored : withValue(stored, row, rows);
        byte[] header = whole.toBuilder().clearJson().build().toByteArray();
        JsonBytes value = whole.hasJson() ? Stored.json(whole.getJson()) : null;
        return new Sum(digest.plus(row.key(), header, value == null ? NO_VALUE : value.sha256()), value);
    }

    private static EntryRow withValue(EntryRow stored, Row row, Rows rows) {
        CommitTs at = KeyCodec.commitTsOfVersion(row.key());
        JournalValue found = JournalValue.find(at, stored.getJournalValue(), rows);
        if (found == null || found.value().size() != stored.getJournalValueBytes()) {
            throw new StoreFailedException("a version of commit " + at + " has another value in the journal, or none");
        }
        return stored.toBuilder()
                .clearJournalValue()
                .clearJournalValueBytes()
                .setWallMs(found.wallMillis())
                .setTxnId(found.txnId().value())
                .setJson(Stored.wrap(found.value()))
                .build();
    }

    private static EntryRow parse(byte[] row) {
        return Stored.parse(EntryRow.parser(), row, "a version");
    }

    private static EntryRow.Builder header(KeyEvent event, CommittedTransaction commit) {
        return EntryRow.newBuilder()
                .setVersion(event.version())
                .setWallMs(commit.wallMillis())
                .setTxnId(commit.txnId().value())
                .setExpiresMs(event instanceof KeyEvent.EntryPut put ? put.expiresMillis() : 0);
    }
}
