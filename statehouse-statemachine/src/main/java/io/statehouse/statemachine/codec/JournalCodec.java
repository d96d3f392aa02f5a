package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.proto.storage.v1.CommittedEvent;
import io.statehouse.proto.storage.v1.CommittedOperation;
import io.statehouse.proto.storage.v1.CommittedVoucher;
import io.statehouse.proto.storage.v1.JournalRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.event.EventSeal;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.event.Voucher;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Encodes and decodes journal rows. A row holds the hash-chained event, which has a commitment to each value, and
 * separately the values themselves.
 */
public final class JournalCodec {
    private JournalCodec() {}

    /** Returns the bytes that the hash chain covers. */
    public static byte[] encodeEvent(CommittedTransaction commit, EventSeal seal) {
        CommittedEvent.Builder event = CommittedEvent.newBuilder()
                .setCommitTs(commit.commitTs().value())
                .setWallMs(commit.wallMillis())
                .setTxnId(commit.txnId().value())
                .setOrigin(Stored.toStored(commit.origin()))
                .setNonce(UnsafeByteOperations.unsafeWrap(seal.nonce()));
        for (Voucher voucher : seal.vouchers()) {
            event.addVouchers(CommittedVoucher.newBuilder()
                    .setCommitTs(voucher.commitTs().value())
                    .setHash(ByteString.copyFrom(voucher.hash())));
        }
        if (!commit.owner().equals(CommittedTransaction.ownerOf(commit.events()))) {
            event.setTxnOwner(commit.owner());
        }
        int position = 0;
        for (KeyEvent fact : commit.events()) {
            event.addOperations(toStored(fact, seal.salt(), position++));
        }
        for (RecordedRead read : commit.readSet()) {
            event.addReadSet(Stored.toStored(read));
        }
        return event.build().toByteArray();
    }

    public static byte[] encodeRow(CommittedTransaction commit, byte[] event, byte[] salt, CommitHashes hashes) {
        JournalRow.Builder row = JournalRow.newBuilder()
                .setEvent(UnsafeByteOperations.unsafeWrap(event))
                .setChainHash(UnsafeByteOperations.unsafeWrap(hashes.chain()))
                .setDigest(UnsafeByteOperations.unsafeWrap(hashes.digest().toBytes()))
                .setSalt(UnsafeByteOperations.unsafeWrap(salt));
        for (KeyEvent fact : commit.events()) {
            if (fact instanceof KeyEvent.EntryPut put) {
                row.addValues(Stored.wrap(put.value()));
            }
        }
        return row.build().toByteArray();
    }

    /** Decodes a row that may be hollow, and so may not contain its commit_ts. */
    public static CommittedTransaction decode(CommitTs at, byte[] bytes) {
        return HollowCodec.isHollow(bytes) ? JournalRecord.ofHollow(at, bytes).commit() : decode(bytes);
    }

    public static CommittedTransaction decode(byte[] bytes) {
        JournalRow row = row(bytes);
        CommittedEvent event = event(row);
        if (!isWhole(row, event)) {
            throw new StoreFailedException("commit " + event.getCommitTs() + " is missing a value in the journal");
        }
        return decode(row, event);
    }

    /** Returns whether the row has a value slot for every put. */
    static boolean isWhole(JournalRow row, CommittedEvent event) {
        int puts = 0;
        for (CommittedOperation operation : event.getOperationsList()) {
            puts += hasSlot(operation) ? 1 : 0;
        }
        return puts == row.getValuesCount();
    }

    /** Whether an operation has a position in the row's values. */
    static boolean hasSlot(CommittedOperation operation) {
        return operation.hasValueCommitment() || operation.getErasedPut();
    }

    static CommittedTransaction decode(JournalRow row, CommittedEvent event) {
        List<KeyEvent> facts = new ArrayList<>(event.getOperationsCount());
        Set<Integer> erased = Set.copyOf(row.getErasedList());
        int values = 0;
        for (CommittedOperation operation : event.getOperationsList()) {
            boolean isPut = hasSlot(operation);
            ByteString value = isPut ? row.getValues(values++) : ByteString.EMPTY;
            facts.add(
                    erased.contains(facts.size())
                            ? new KeyEvent.EntryErased(Stored.toKey(operation.getKey()), operation.getVersion(), isPut)
                            : toEvent(operation, value));
        }
        return new CommittedTransaction(
                new CommitTs(event.getCommitTs()),
                event.getWallMs(),
                new TxnId(event.getTxnId()),
                facts,
                Stored.toReads(event.getReadSetList()),
                Stored.toOrigin(event.getOrigin()),
                ownerOf(event));
    }

    private static KeyEvent toEvent(CommittedOperation operation, ByteString value) {
        Key key = Stored.toKey(operation.getKey());
        return operation.hasValueCommitment()
                ? new KeyEvent.EntryPut(key, operation.getVersion(), Stored.json(value), operation.getExpiresMs())
                : new KeyEvent.EntryDeleted(
                        key, operation.getVersion(), operation.getExpired(), operation.getErasedPut());
    }

    /** Returns the versions that a commit created, without their values. */
    public static List<CreatedVersion> decodeVersions(byte[] bytes) {
        return event(row(bytes)).getOperationsList().stream()
                .map(JournalCodec::toVersion)
                .toList();
    }

    private static CreatedVersion toVersion(CommittedOperation operation) {
        return new CreatedVersion(Stored.toKey(operation.getKey()), operation.getVersion());
    }

    /**
     * Returns the row with the values of some versions removed. The salt is needed to verify the remaining values, so
     * it is removed only with the last one.
     */
    public static byte[] erase(byte[] bytes, Set<CreatedVersion> gone) {
        if (HollowCodec.isHollow(bytes)) {
            // The entry that deferred this rewrite went on to hollow the commit.
            return bytes;
        }
        JournalRow row = row(bytes);
        JournalRow.Builder left = row.toBuilder().clearErased();
        Set<Integer> erased = Set.copyOf(row.getErasedList());
        int position = 0;
        int values = 0;
        boolean isAnyValueLeft = false;
        for (CommittedOperation operation : event(row).getOperationsList()) {
            boolean isGone = erased.contains(position) || gone.contains(toVersion(operation));
            if (isGone) {
                left.addErased(position);
            }
            if (hasSlot(operation)) {
                isAnyValueLeft |= !isGone && !operation.getErasedPut();
                left.setValues(values, isGone ? ByteString.EMPTY : row.getValues(values));
                values++;
            }
            position++;
        }
        return (isAnyValueLeft ? left : left.clearSalt()).build().toByteArray();
    }

    public static long decodeWallMillis(byte[] bytes) {
        return event(row(bytes)).getWallMs();
    }

    public static StateDigest decodeDigest(byte[] bytes) {
        return StateDigest.ofBytes(row(bytes).getDigest().toByteArray());
    }

    public static byte[] decodeChainHash(byte[] bytes) {
        return row(bytes).getChainHash().toByteArray();
    }

    public static boolean hasNonce(byte[] bytes) {
        return !event(row(bytes)).getNonce().isEmpty();
    }

    public static TxnId decodeTxnId(byte[] bytes) {
        return new TxnId(event(row(bytes)).getTxnId());
    }

    /** Returns the transaction id with its owner. */
    public static TxnId decodeOwnedTxnId(byte[] bytes) {
        CommittedEvent event = event(row(bytes));
        return new TxnId(event.getTxnId(), ownerOf(event));
    }

    private static String ownerOf(CommittedEvent event) {
        if (!event.getTxnOwner().isEmpty()) {
            return event.getTxnOwner();
        }
        return event.getOperationsCount() == 0
                ? CommitTransaction.NO_NAMESPACE
                : event.getOperations(0).getKey().getNamespace();
    }

    /** Returns the row of a commit that must exist. */
    public static byte[] rowOf(CommitTs at, Rows rows) {
        byte[] row = rows.get(Table.JOURNAL, KeyCodec.ofNumber(at.value()));
        if (row == null) {
            throw new StoreFailedException("commit " + at + " is missing in the journal; this replica must stop");
        }
        return row;
    }

    /** Reads a commit that must exist. */
    public static CommittedTransaction read(CommitTs at, Rows rows) {
        return decode(at, rowOf(at, rows));
    }

    static JournalRow row(byte[] bytes) {
        if (HollowCodec.isHollow(bytes)) {
            return HollowCodec.expand(CommitTs.ZERO, bytes);
        }
        return Stored.parse(JournalRow.parser(), bytes, "a row of the journal");
    }

    static CommittedEvent event(JournalRow row) {
        return Stored.parse(CommittedEvent.parser(), row.getEvent().newCodedInput(), "an event of the journal");
    }

    private static CommittedOperation.Builder toStored(KeyEvent fact, byte[] salt, int position) {
        CommittedOperation.Builder stored = CommittedOperation.newBuilder()
                .setKey(Stored.toStored(fact.key()))
                .setVersion(fact.version());
        return switch (fact) {
            case KeyEvent.EntryPut put ->
                stored.setExpiresMs(put.expiresMillis())
                        .setValueCommitment(JournalRecord.commitment(
                                salt, position, put.value().sha256()));
            case KeyEvent.EntryDeleted deleted -> stored.setExpired(deleted.isExpiry());
            case KeyEvent.EntryErased erased ->
                throw new IllegalArgumentException("an erased version cannot be committed");
        };
    }
}
