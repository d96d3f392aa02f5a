package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The rows of the key index, which finds the keys that may hold a value as of a commit without visiting all that ever did.
 *
 * <p>The rows of a key depend only on its first commit and its head, so all replicas have the same, however they got them. A key
 * with a value has one row among its agent's live keys. A deleted key could hold a value from its first commit up to its deletion, and
 * lies in a {@link Bucket}: the smallest aligned range of 2<sup>level</sup> commits that contains this lifetime. A reader of a commit
 * needs one bucket of each level. The lifetimes in a bucket all span its middle, so keys that come and go do not pile up in it.
 *
 * <pre>
 * 00 · agent · 00 · level · number · name            → first commit · deletion
 * 00 · agent · 01 · level · number · ~deletion · name → nothing (tells the last deletion in a bucket)
 * 00 · agent · 02 · name                             → first commit
 * </pre>
 *
 * <p>They lie in the meta table, because an earlier release could not open a store with another table.
 */
public final class KeyIndexCodec {
    private static final byte[] PREFIX = {0};
    private static final byte[] DELETED_BY_NAME = {0};
    private static final byte[] DELETED_BY_TIME = {1};
    private static final byte[] LIVE = {2};
    private static final byte[] EMPTY = new byte[0];

    private KeyIndexCodec() {}

    /** The commits from {@code number << level} up to the next bucket of that level. */
    public record Bucket(int level, long number) {
        /** Returns the bucket of a level that contains a commit. */
        public static Bucket of(int level, CommitTs at) {
            return new Bucket(level, at.value() >> level);
        }

        private byte[] toBytes() {
            return ByteBuffer.allocate(1 + Long.BYTES)
                    .put((byte) level)
                    .putLong(number)
                    .array();
        }
    }

    /** A row of {@link #deletions}. */
    public record Deletion(Bucket bucket, CommitTs at) {}

    public static KeyRange all() {
        return KeyRange.ofPrefix(PREFIX);
    }

    /** Returns the rows of the agents whose encoding begins with a prefix. */
    public static KeyRange under(byte[] agentPrefix) {
        return KeyRange.ofPrefix(KeyCodec.concat(PREFIX, agentPrefix));
    }

    /** Returns the rows of a key; none if no commit ever showed a value of it. */
    public static List<Row> rowsOf(byte[] key, CommitTs first, KeyHead head) {
        byte[] since = KeyCodec.ofNumber(first.value());
        if (head.hasValue()) {
            return List.of(new Row(liveKey(key), since));
        }
        CommitTs deletion = head.commitTs();
        if (!deletion.isAfter(first)) {
            return List.of();
        }
        byte[] agent = KeyCodec.agentOfKey(key);
        byte[] name = Arrays.copyOfRange(key, agent.length, key.length);
        Bucket bucket = Bucket.of(Long.SIZE - Long.numberOfLeadingZeros(first.value() ^ (deletion.value() - 1)), first);
        return List.of(
                new Row(KeyCodec.concat(deleted(agent, bucket), name), KeyCodec.ofListed(since, deletion)),
                new Row(
                        KeyCodec.concat(deletionsIn(agent, bucket), KeyCodec.ofNumber(~deletion.value()), name),
                        EMPTY));
    }

    /** Returns the key of the row that a key has while it holds a value. */
    public static byte[] liveKey(byte[] key) {
        byte[] agent = KeyCodec.agentOfKey(key);
        return KeyCodec.concat(live(agent), Arrays.copyOfRange(key, agent.length, key.length));
    }

    /** Returns the row key prefix of an agent's live keys. */
    public static byte[] live(byte[] agent) {
        return KeyCodec.concat(PREFIX, agent, LIVE);
    }

    /** Returns the row key prefix of an agent's deleted keys in a bucket. */
    public static byte[] deleted(byte[] agent, Bucket bucket) {
        return KeyCodec.concat(PREFIX, agent, DELETED_BY_NAME, bucket.toBytes());
    }

    /** Returns the first commit of a key, from the value of a row under {@link #live} or {@link #deleted}. */
    public static long firstCommit(byte[] value) {
        return KeyCodec.number(value);
    }

    /** Whether the value of such a row says that the key was deleted for the last time at or before a commit. */
    public static boolean isDeletedBy(byte[] value, CommitTs at) {
        return value.length > Long.BYTES && !KeyCodec.commitTsOfListed(value).isAfter(at);
    }

    /** Returns an agent's deletions by bucket, the latest of each bucket first. */
    public static KeyRange deletions(byte[] agent) {
        return KeyRange.ofPrefix(KeyCodec.concat(PREFIX, agent, DELETED_BY_TIME));
    }

    public static byte[] deletionsIn(byte[] agent, Bucket bucket) {
        return KeyCodec.concat(PREFIX, agent, DELETED_BY_TIME, bucket.toBytes());
    }

    public static Deletion decodeDeletion(byte[] agent, byte[] row) {
        ByteBuffer parts = ByteBuffer.wrap(row).position(PREFIX.length + agent.length + DELETED_BY_TIME.length);
        return new Deletion(new Bucket(parts.get(), parts.getLong()), new CommitTs(~parts.getLong()));
    }
}
