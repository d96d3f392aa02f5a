package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import io.statehouse.proto.storage.v1.CommittedEvent;
import io.statehouse.proto.storage.v1.JournalRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.storage.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The journal row of a hollow commit: {@code 00 · wall time in 6 bytes · hash of the event}. No protobuf message begins
 * with a zero byte. Every 1,024th row also keeps its chain hash, which bounds the work to derive that of any other.
 */
public final class HollowCodec {
    private static final int CHAIN_HASH_EVERY = 1_024;
    private static final int HASH_START = 7;
    private static final int HASH_END = HASH_START + Sha256.BYTES;

    private HollowCodec() {}

    public static boolean isHollow(byte[] row) {
        return (row.length == HASH_END || row.length == HASH_END + Sha256.BYTES) && row[0] == 0;
    }

    /** Returns whether a commit can be stored in this format. The chain covers a legacy event itself, not its hash. */
    public static boolean fits(JournalRecord record) {
        return !record.isLegacy() && record.commit().wallMillis() >>> (Byte.SIZE * (HASH_START - 1)) == 0;
    }

    public static byte[] encode(JournalRecord record) {
        return KeyCodec.concat(
                Arrays.copyOfRange(KeyCodec.ofNumber(record.commit().wallMillis()), 1, Long.BYTES),
                record.isRewritten() ? record.originalEventHash() : Sha256.of(record.event()),
                record.commit().commitTs().value() % CHAIN_HASH_EVERY == 0 ? record.chainHash() : new byte[0]);
    }

    /** Returns an ordinary row for a commit without an id or operations, which is how readers see a hollow one. */
    static JournalRow expand(CommitTs at, byte[] row) {
        return JournalRow.newBuilder()
                .setEvent(CommittedEvent.newBuilder()
                        .setCommitTs(at.value())
                        .setWallMs(KeyCodec.number(row) >>> Byte.SIZE)
                        .build()
                        .toByteString())
                .setEventHash(ByteString.copyFrom(row, HASH_START, Sha256.BYTES))
                .setChainHash(ByteString.copyFrom(row, HASH_END, row.length - HASH_END))
                .build();
    }

    /** Returns the chain hash of any commit, hollow or not. */
    public static byte[] chainHashAt(CommitTs at, Rows rows) {
        List<byte[]> eventHashes = new ArrayList<>();
        byte[] chain = new byte[Sha256.BYTES];
        for (long commit = at.value(); commit > 0; commit--) {
            JournalRow row = JournalCodec.row(JournalCodec.rowOf(new CommitTs(commit), rows));
            if (!row.getChainHash().isEmpty()) {
                chain = row.getChainHash().toByteArray();
                break;
            }
            eventHashes.add(row.getEventHash().toByteArray());
        }
        for (byte[] eventHash : eventHashes.reversed()) {
            chain = Sha256.of(chain, eventHash);
        }
        return chain;
    }
}
