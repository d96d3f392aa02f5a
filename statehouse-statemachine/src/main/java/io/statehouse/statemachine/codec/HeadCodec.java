package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.HeadRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.KeyHead;

/** Encodes and decodes rows of the heads table, which records the newest version of each key. */
public final class HeadCodec {
    private HeadCodec() {}

    /**
     * Encodes the row of a head.
     *
     * @param journalValue the journal value that the version row refers to, or {@link JournalValues#NONE}
     */
    public static byte[] encode(KeyHead head, int journalValue) {
        return HeadRow.newBuilder()
                .setCommitTs(head.commitTs().value())
                .setVersion(head.version())
                .setHasValue(head.hasValue())
                .setExpiresMs(head.expiresMillis())
                .setJournalValue(journalValue)
                .build()
                .toByteArray();
    }

    public static KeyHead decode(byte[] bytes) {
        HeadRow row = parse(bytes);
        return new KeyHead(row.getVersion(), new CommitTs(row.getCommitTs()), row.getHasValue(), row.getExpiresMs());
    }

    /**
     * Returns the number of the version's journal value, or {@link JournalValues#NONE} if the version row must be read.
     */
    public static int decodeJournalValue(byte[] bytes) {
        return parse(bytes).getJournalValue();
    }

    /** Returns the row with the size of its value; 0 removes the size. */
    public static byte[] withValueBytes(byte[] bytes, long valueBytes) {
        return parse(bytes).toBuilder().setValueBytes(valueBytes).build().toByteArray();
    }

    /** Returns the size of the value; 0 if the row does not record it. */
    public static long decodeValueBytes(byte[] bytes) {
        return parse(bytes).getValueBytes();
    }

    private static HeadRow parse(byte[] bytes) {
        return Stored.parse(HeadRow.parser(), bytes, "the head of a key");
    }
}
