package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import io.statehouse.proto.storage.v1.CommittedEvent;
import io.statehouse.proto.storage.v1.CommittedOperation;
import io.statehouse.proto.storage.v1.JournalRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.RecordedRead;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Builds the journal row that remains of a commit after an erasure. Operations keep their positions and value slots. */
public final class JournalRedaction {
    private static final int NONCE_BYTES = 16;

    private final JournalRow original;
    private final CommittedEvent originalEvent;
    private final JournalRow.Builder row;
    private final CommittedEvent.Builder event;
    private final int[] slots;
    private final Set<Integer> withoutRow;

    JournalRedaction(JournalRow original, CommittedEvent originalEvent) {
        this.original = original;
        this.originalEvent = originalEvent;
        this.row = original.toBuilder();
        this.event = originalEvent.toBuilder();
        this.withoutRow = new TreeSet<>(original.getErasedList());
        this.slots = new int[originalEvent.getOperationsCount()];
        int slot = 0;
        for (int position = 0; position < slots.length; position++) {
            slots[position] = slot;
            slot += JournalCodec.hasSlot(originalEvent.getOperations(position)) ? 1 : 0;
        }
    }

    /** Removes the value and the commitment of a put. */
    public void eraseValue(int position) {
        CommittedOperation operation = event.getOperations(position);
        if (operation.hasValueCommitment()) {
            event.setOperations(
                    position, operation.toBuilder().clearValueCommitment().setErasedPut(true));
            row.setValues(slots[position], ByteString.EMPTY);
        }
    }

    /** Replaces the key of an operation, which then has no value and no version row. */
    public void eraseName(int position, Key placeholder) {
        eraseValue(position);
        event.setOperations(
                position,
                CommittedOperation.newBuilder()
                        .setKey(Stored.toStored(placeholder))
                        .setErasedPut(event.getOperations(position).getErasedPut()));
        withoutRow.add(position);
    }

    public void setReadSet(List<RecordedRead> reads) {
        event.clearReadSet();
        reads.forEach(read -> event.addReadSet(Stored.toStored(read)));
    }

    /** Records the original positions of reads that were removed. */
    public void addErasedReads(List<Integer> positions) {
        Set<Integer> all = new TreeSet<>(row.getErasedReadsList());
        all.addAll(positions);
        row.clearErasedReads().addAllErasedReads(all);
    }

    public void setOrigin(CommitOrigin origin) {
        event.setOrigin(Stored.toStored(origin));
    }

    /**
     * Returns the row.
     *
     * <p>The event gets a new nonce. Without one, the voucher of this rewrite could confirm a guess of what a later erasure removes from
     * the same commit.
     *
     * @param entropy the random bytes of the log entry
     * @param vouchedBy the commit that vouches for the result
     */
    public byte[] build(byte[] entropy, CommitTs vouchedBy) {
        byte[] before = Sha256.of(original.getEvent().toByteArray());
        if (original.getVouchedBy() == 0 && !originalEvent.getNonce().isEmpty()) {
            row.setEventHash(ByteString.copyFrom(before));
        }
        event.setNonce(ByteString.copyFrom(Sha256.of(entropy, before), 0, NONCE_BYTES));
        if (row.getValuesList().stream().allMatch(ByteString::isEmpty)) {
            row.clearSalt();
        }
        return row.setEvent(event.build().toByteString())
                .clearErased()
                .addAllErased(withoutRow)
                .setVouchedBy(vouchedBy.value())
                .build()
                .toByteArray();
    }
}
