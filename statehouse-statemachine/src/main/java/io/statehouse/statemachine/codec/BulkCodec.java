package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.proto.storage.v1.LoggedBulkCommit;
import io.statehouse.proto.storage.v1.LoggedTransaction;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.BulkCommit;
import io.statehouse.statemachine.command.CommitTransaction;
import java.util.List;

/** Encodes and decodes a {@link BulkCommit} and the transaction that its parts hold. */
public final class BulkCodec {
    private BulkCodec() {}

    /** Returns the bytes that are stored as the parts of a bulk commit. */
    public static byte[] encode(CommitTransaction commit) {
        return TransactionCodec.toStored(commit).build().toByteArray();
    }

    /** Decodes the transaction from the contents of the parts, in order. */
    public static CommitTransaction decode(TxnId id, List<byte[]> parts) {
        ByteString whole = ByteString.copyFrom(
                parts.stream().map(UnsafeByteOperations::unsafeWrap).toList());
        LoggedTransaction stored = Stored.parse(LoggedTransaction.parser(), whole.newCodedInput(), "a bulk commit");
        KnownFields.require(stored);
        return TransactionCodec.toCommit(id, stored).inBulk();
    }

    static LoggedBulkCommit.Builder toStored(BulkCommit bulk) {
        LoggedBulkCommit.Builder stored = LoggedBulkCommit.newBuilder().setNamespace(bulk.namespace());
        bulk.parts().forEach(part -> stored.addSha256(ByteString.copyFrom(part.toHash())));
        return stored;
    }

    static BulkCommit toCommand(TxnId id, LoggedBulkCommit stored) {
        return new BulkCommit(
                id,
                stored.getNamespace(),
                stored.getSha256List().stream()
                        .map(hash -> PartId.ofHash(hash.toByteArray()))
                        .toList());
    }
}
