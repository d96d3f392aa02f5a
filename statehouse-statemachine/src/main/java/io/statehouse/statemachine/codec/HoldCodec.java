package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The meta rows about versions that retention would have erased and a timeline still reads.
 *
 * <p>A hold is {@code 01 · namespace · fork · key} → {@link Hold}. When a timeline is deleted, a release row names its fork.
 */
public final class HoldCodec {
    private static final byte[] HOLD = {1};

    /** Lies within the range {@link TimelineCodec#all}. */
    private static final byte[] RELEASE = "timeline-released ".getBytes(StandardCharsets.UTF_8);

    private HoldCodec() {}

    /**
     * The versions of a key that retention is to erase.
     *
     * @param before versions made before this commit are due
     * @param cause the commit that made them due; timelines forked before it keep the versions that they inherited
     */
    public record Hold(Key key, CommitTs before, CommitTs cause) {}

    public static KeyRange all() {
        return KeyRange.ofPrefix(HOLD);
    }

    public static KeyRange of(byte[] namespace) {
        return KeyRange.ofPrefix(KeyCodec.concat(HOLD, namespace));
    }

    public static KeyRange of(byte[] namespace, CommitTs fork) {
        return KeyRange.ofPrefix(prefix(namespace, fork));
    }

    public static byte[] key(CommitTs fork, Key key) {
        return KeyCodec.concat(prefix(KeyCodec.ofNamespace(key.agent()), fork), KeyCodec.ofKey(key));
    }

    public static byte[] encode(Hold hold) {
        return KeyCodec.concat(
                KeyCodec.ofNumber(hold.before().value()),
                KeyCodec.ofNumber(hold.cause().value()));
    }

    public static Hold decode(byte[] namespace, Row row) {
        ByteBuffer value = ByteBuffer.wrap(row.value());
        Key key = KeyCodec.keyAt(row.key(), HOLD.length + namespace.length + Long.BYTES);
        return new Hold(key, new CommitTs(value.getLong()), new CommitTs(value.getLong()));
    }

    public static KeyRange releases(byte[] namespace) {
        return KeyRange.ofPrefix(KeyCodec.concat(RELEASE, namespace));
    }

    public static byte[] releaseKey(byte[] namespace, CommitTs fork) {
        return KeyCodec.ofListed(KeyCodec.concat(RELEASE, namespace), fork);
    }

    public static CommitTs forkOfRelease(byte[] key) {
        return KeyCodec.commitTsOfListed(key);
    }

    private static byte[] prefix(byte[] namespace, CommitTs fork) {
        return KeyCodec.ofListed(KeyCodec.concat(HOLD, namespace), fork);
    }
}
