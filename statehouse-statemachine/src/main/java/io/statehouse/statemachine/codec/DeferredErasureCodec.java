package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.storage.KeyRange;
import java.nio.ByteBuffer;

/** Keys of the meta rows that name erased versions whose values are still in the journal: {@code 02 · commit_ts · key · version}. */
public final class DeferredErasureCodec {
    private static final byte[] PREFIX = {2};

    private DeferredErasureCodec() {}

    public static byte[] key(CommitTs at, CreatedVersion version) {
        return KeyCodec.concat(
                KeyCodec.ofListed(PREFIX, at), KeyCodec.ofKey(version.key()), KeyCodec.ofNumber(version.version()));
    }

    public static KeyRange all() {
        return KeyRange.ofPrefix(PREFIX);
    }

    public static KeyRange of(CommitTs at) {
        return KeyRange.ofPrefix(KeyCodec.ofListed(PREFIX, at));
    }

    public static KeyRange after(CommitTs at) {
        return all().startingAt(KeyCodec.ofListed(PREFIX, at.next()));
    }

    public static CommitTs commitOf(byte[] key) {
        return new CommitTs(ByteBuffer.wrap(key).getLong(PREFIX.length));
    }

    public static CreatedVersion versionOf(byte[] key) {
        return new CreatedVersion(
                KeyCodec.keyAt(key, PREFIX.length + Long.BYTES),
                ByteBuffer.wrap(key).getLong(key.length - Long.BYTES));
    }
}
