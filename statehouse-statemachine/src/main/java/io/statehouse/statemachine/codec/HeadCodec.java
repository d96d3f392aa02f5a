package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.HeadRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.KeyHead;

/** A row of the table of heads: which version of a key is the newest. */
public final class HeadCodec {
    private HeadCodec() {}

    /**
     * What the row of a head says.
     *
     * @param journalValue the one that the row of the version names, or {@link JournalValues#NONE}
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

    /** Where the journal has the version's value; {@link JournalValues#NONE} when its row must be asked. */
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
