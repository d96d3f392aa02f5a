package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import io.statehouse.proto.storage.v1.AppliedRow;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.state.Applied;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the meta row that records the store's applied position. */
public final class AppliedCodec {
    private static final int FORMAT = 1;

    /**
     * The index format version, incremented by each release that changes the indexes. A release that finds another
     * number rebuilds all indexes. The first release can read the current indexes and treats them as up to date.
     */
    private static final int INDEXES = 4;

    private static final byte[] KEY = "applied".getBytes(StandardCharsets.UTF_8);
    private static final byte[] LATE_KEY = "heads".getBytes(StandardCharsets.UTF_8);

    private AppliedCodec() {}

    public static byte[] key() {
        return KEY.clone();
    }

    /**
     * Returns the key of the row in which the first release, which writes heads and commit lists lazily, records the
     * last commit that each includes.
     */
    public static byte[] lateKey() {
        return LATE_KEY.clone();
    }

    /** Returns the commit through which the heads table is complete. */
    public static CommitTs headsUpTo(Rows rows) {
        return upTo(rows, 0);
    }

    /** Returns the commit through which the commit lists are complete. */
    public static CommitTs listsUpTo(Rows rows) {
        return upTo(rows, Long.BYTES);
    }

    private static CommitTs upTo(Rows rows, int place) {
        byte[] applied = rows.get(Table.META, KEY);
        if (applied == null || parse(applied).getIndexesNow() != INDEXES) {
            return CommitTs.ZERO;
        }
        long last = parse(applied).getCommitTs();
        byte[] late = rows.get(Table.META, LATE_KEY);
        if (late == null) {
            return new CommitTs(last);
        }
        long upTo = late.length == 2 * Long.BYTES ? ByteBuffer.wrap(late).getLong(place) : -1;
        if (upTo < 0 || upTo > last) {
            throw new StoreFailedException("cannot read the row that records which indexes are incomplete");
        }
        return new CommitTs(upTo);
    }

    /** Reads a store's progress without accessing any other row. */
    public static Applied read(Rows rows) {
        byte[] row = rows.get(Table.META, KEY);
        return row == null ? Applied.NOTHING : decode(row);
    }

    public static byte[] encode(Applied applied) {
        Applied.LedgerSweep ledgerSweep = applied.ledgerSweep();
        return AppliedRow.newBuilder()
                .setFormat(FORMAT)
                .setTerm(applied.position().term())
                .setIndex(applied.position().index())
                .setCommitTs(applied.commitTs().value())
                .setWallMs(applied.wallMillis())
                .setLogWallMs(applied.logWallMillis())
                .setChainHash(ByteString.copyFrom(applied.chainHash()))
                .setDigest(ByteString.copyFrom(applied.digest().toBytes()))
                .setRefusals(ledgerSweep.refusals())
                .setRefusalsSwept(ledgerSweep.refusalsSwept())
                .setCommitsSwept(ledgerSweep.commitsSwept().value())
                .setIndexesNow(INDEXES)
                .setIndexesComplete(true)
                .setKeyIndexComplete(true)
                .setRetainedNamespaces(applied.trimming().namespaces())
                .setTrimmed(toStored(applied.trimming().trimmed()))
                .setQuotas(applied.quotas())
                .setFeatureLevel(applied.featureLevel() == FeatureLevel.FIRST ? 0 : applied.featureLevel())
                .build()
                .toByteArray();
    }

    /** Encodes the row of a store whose key index is incomplete, so that opening the store rebuilds the index. */
    public static byte[] encodeWithoutKeyIndex(Applied applied) {
        return parse(encode(applied)).toBuilder()
                .clearKeyIndexComplete()
                .build()
                .toByteArray();
    }

    /** Returns whether all indexes are complete and in this release's format. */
    public static boolean hasIndexes(byte[] bytes) {
        AppliedRow row = parse(bytes);
        return row.getIndexesComplete() && row.getIndexesNow() == INDEXES;
    }

    /** Whether the release that wrote the store last maintained the key index. */
    public static boolean hasKeyIndex(byte[] bytes) {
        return parse(bytes).getKeyIndexComplete();
    }

    private static AppliedRow parse(byte[] bytes) {
        return Stored.parse(AppliedRow.parser(), bytes, "the applied position of the store");
    }

    public static Applied decode(byte[] bytes) {
        AppliedRow row = parse(bytes);
        if (row.getFormat() != FORMAT) {
            throw new StoreFailedException(
                    "the store has format " + row.getFormat() + "; this release supports " + FORMAT);
        }
        if (row.getFeatureLevel() > FeatureLevel.LATEST) {
            throw new StoreFailedException("the store has feature level " + row.getFeatureLevel()
                    + "; this release supports " + FeatureLevel.LATEST + "; start a newer release");
        }
        return new Applied(
                new LogPosition(row.getTerm(), row.getIndex()),
                new CommitPoint(new CommitTs(row.getCommitTs()), row.getWallMs()),
                row.getLogWallMs(),
                new CommitHashes(
                        row.getChainHash().toByteArray(),
                        StateDigest.ofBytes(row.getDigest().toByteArray())),
                new Applied.LedgerSweep(row.getRefusals(), row.getRefusalsSwept(), new CommitTs(row.getCommitsSwept())),
                new Applied.Trimming(row.getRetainedNamespaces(), toDigest(row.getTrimmed())),
                Math.max(FeatureLevel.FIRST, row.getFeatureLevel()),
                row.getQuotas());
    }

    /**
     * Encodes the empty digest as no bytes, so that a store without retention has the same row as in earlier releases.
     */
    private static ByteString toStored(StateDigest digest) {
        return digest.equals(StateDigest.EMPTY) ? ByteString.EMPTY : ByteString.copyFrom(digest.toBytes());
    }

    private static StateDigest toDigest(ByteString stored) {
        return stored.isEmpty() ? StateDigest.EMPTY : StateDigest.ofBytes(stored.toByteArray());
    }
}
