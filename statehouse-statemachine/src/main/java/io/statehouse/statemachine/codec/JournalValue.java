package io.statehouse.statemachine.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.statehouse.proto.storage.v1.CommittedEvent;
import io.statehouse.proto.storage.v1.JournalRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.storage.Rows;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One value of a commit, with the metadata that its version row also omits. It is read without parsing the rest of the
 * journal row, because every value read takes this path.
 */
record JournalValue(JsonBytes value, long wallMillis, TxnId txnId) {
    /**
     * Returns a value of a commit, or null if retention has removed it.
     *
     * @param number the value's position, starting at 1
     */
    static @Nullable JournalValue find(CommitTs at, int number, Rows rows) {
        try {
            byte[] row = JournalCodec.rowOf(at, rows);
            return HollowCodec.isHollow(row) ? null : read(CodedInputStream.newInstance(row), number);
        } catch (IOException e) {
            throw new StoreFailedException("cannot read a value in the journal; this replica must stop", e);
        }
    }

    /** Relies on the event preceding the values, because a message is serialized in field order. */
    private static @Nullable JournalValue read(CodedInputStream row, int number) throws IOException {
        long wallMillis = 0;
        String txnId = "";
        int values = 0;
        for (int tag = row.readTag(); tag != 0; tag = row.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            if (field == JournalRow.EVENT_FIELD_NUMBER) {
                int rest = row.pushLimit(row.readRawVarint32());
                for (int part = row.readTag(); part != 0; part = row.readTag()) {
                    switch (WireFormat.getTagFieldNumber(part)) {
                        case CommittedEvent.WALL_MS_FIELD_NUMBER -> wallMillis = row.readInt64();
                        case CommittedEvent.TXN_ID_FIELD_NUMBER -> txnId = row.readStringRequireUtf8();
                        default -> row.skipField(part);
                    }
                }
                row.popLimit(rest);
            } else if (field == JournalRow.VALUES_FIELD_NUMBER && ++values == number) {
                byte[] json = row.readByteArray();
                return json.length == 0
                        ? null
                        : new JournalValue(JsonBytes.ofTrusted(json), wallMillis, new TxnId(txnId));
            } else {
                row.skipField(tag);
            }
        }
        throw new StoreFailedException(
                "a version names value " + number + " of a commit that has " + values + "; this replica must stop");
    }
}
