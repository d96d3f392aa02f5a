package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.statehouse.proto.storage.v1.CommittedEvent;
import io.statehouse.proto.storage.v1.CommittedOperation;
import io.statehouse.proto.storage.v1.JournalRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed journal row for verification. It exposes the hash-chained bytes and checks values against their commitments.
 */
public final class JournalRecord {
    private final JournalRow row;
    private final CommittedEvent event;
    private final CommittedTransaction commit;

    private JournalRecord(JournalRow row, CommittedEvent event) {
        this.row = row;
        this.event = event;
        this.commit = JournalCodec.decode(row, event);
    }

    /** Parses a row. Returns null if the bytes are not a valid journal row. */
    public static @Nullable JournalRecord read(byte[] bytes) {
        try {
            JournalRow row = JournalRow.parseFrom(bytes);
            CommittedEvent event = CommittedEvent.parseFrom(row.getEvent());
            boolean isKnown = row.getUnknownFields().isEmpty()
                    && row.getDigest().size() == StateDigest.BYTES
                    && JournalCodec.isWhole(row, event);
            return isKnown ? new JournalRecord(row, event) : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /** Parses a row that may be hollow. Returns null if it is not valid. */
    public static @Nullable JournalRecord read(CommitTs at, byte[] bytes) {
        return HollowCodec.isHollow(bytes) ? ofHollow(at, bytes) : read(bytes);
    }

    static JournalRecord ofHollow(CommitTs at, byte[] bytes) {
        JournalRow row = HollowCodec.expand(at, bytes);
        return new JournalRecord(row, JournalCodec.event(row));
    }

    /** Reads a commit that must exist; throws {@link StoreFailedException} if its row is missing or damaged. */
    public static JournalRecord of(CommitTs at, Rows rows) {
        JournalRecord record = read(at, JournalCodec.rowOf(at, rows));
        if (record == null) {
            throw new StoreFailedException("cannot read commit " + at + " in the journal; this replica must stop");
        }
        return record;
    }

    public CommittedTransaction commit() {
        return commit;
    }

    /** Returns the bytes that the hash chain covers. */
    public byte[] event() {
        return row.getEvent().toByteArray();
    }

    public byte[] chainHash() {
        return row.getChainHash().toByteArray();
    }

    public StateDigest digest() {
        return StateDigest.ofBytes(row.getDigest().toByteArray());
    }

    /** Returns the event's nonce; empty for an unmodified commit from before feature level 11. */
    public byte[] nonce() {
        return event.getNonce().toByteArray();
    }

    /** Returns the commit that vouches for the rewritten event; 0 if the event is the original. */
    public CommitTs vouchedBy() {
        return new CommitTs(row.getVouchedBy());
    }

    /** Whether only the time and {@link #originalEventHash} remain. There is then no digest, and usually no chain hash. */
    public boolean isHollow() {
        return row.getDigest().isEmpty();
    }

    public boolean isRewritten() {
        return row.getVouchedBy() != 0;
    }

    /** Returns the hash of the original event; empty unless that had a nonce and was rewritten or hollowed. */
    public byte[] originalEventHash() {
        return row.getEventHash().toByteArray();
    }

    /** Whether the commit was made before feature level 11. */
    public boolean isLegacy() {
        return (isRewritten() || isHollow())
                ? row.getEventHash().isEmpty()
                : event.getNonce().isEmpty();
    }

    /** Returns this commit's vouchers for earlier commits. */
    public List<Voucher> vouchers() {
        return event.getVouchersList().stream()
                .map(voucher -> new Voucher(
                        new CommitTs(voucher.getCommitTs()), voucher.getHash().toByteArray()))
                .toList();
    }

    /** Returns the size of the stored row. */
    public int bytes() {
        return row.getSerializedSize();
    }

    /** Whether an operation is a put whose value can still be read, or confirmed through its commitment. */
    public boolean hasCommitment(int position) {
        return event.getOperations(position).hasValueCommitment();
    }

    /** Whether an erasure has removed an operation's value. */
    public boolean isErasedPut(int position) {
        return event.getOperations(position).getErasedPut();
    }

    /** Returns the size of the read set before erasures. Those below feature level 12 left no record of the reads that they removed. */
    public int originalReads() {
        return event.getReadSetCount() + row.getErasedReadsCount();
    }

    /** Returns the original position of each read that is left. */
    public List<Integer> readPositions() {
        Set<Integer> erased = Set.copyOf(row.getErasedReadsList());
        return IntStream.range(0, originalReads())
                .filter(position -> !erased.contains(position))
                .boxed()
                .toList();
    }

    /** Returns the deadline that an operation gave its value; 0 = none. */
    public long expiresMillis(int position) {
        return event.getOperations(position).getExpiresMs();
    }

    /** Returns a builder for the row after an erasure. */
    public JournalRedaction redact() {
        return new JournalRedaction(row, event);
    }

    /** Returns the row with another vouching commit. */
    public byte[] withVouchedBy(CommitTs at) {
        return row.toBuilder().setVouchedBy(at.value()).build().toByteArray();
    }

    /** Returns whether any of the commit's versions are marked as removed, for example by retention. */
    public boolean hasErased() {
        return row.getErasedCount() > 0;
    }

    /** Returns the position of the first operation whose value does not match its commitment, or null if all match. */
    public @Nullable Integer firstForgedValue() {
        byte[] salt = row.getSalt().toByteArray();
        int value = 0;
        for (int position = 0; position < event.getOperationsCount(); position++) {
            CommittedOperation operation = event.getOperations(position);
            if (JournalCodec.hasSlot(operation)) {
                byte[] json = row.getValues(value++).toByteArray();
                if (!(commit.events().get(position) instanceof KeyEvent.EntryPut)) {
                    // A removed value cannot be verified; only check that its slot is empty.
                    if (json.length > 0) {
                        return position;
                    }
                    continue;
                }
                byte[] hash = Sha256.of(json);
                if (!operation.getValueCommitment().equals(commitment(salt, position, hash))) {
                    return position;
                }
            }
        }
        return null;
    }

    /** Returns the commitment to a value, which reveals nothing about the value without the salt. */
    static ByteString commitment(byte[] salt, int position, byte[] valueHash) {
        byte[] place = ByteBuffer.allocate(Integer.BYTES).putInt(position).array();
        return ByteString.copyFrom(Sha256.of(salt, place, valueHash));
    }
}
