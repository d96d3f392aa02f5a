package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes tuples as row keys. Keys sort by their components, strings in UTF-8 byte order, and distinct tuples have
 * distinct keys.
 *
 * <p>A string ends with {@code 00 01}, and a {@code 00} within it is escaped as {@code 00 FF}. A string therefore sorts
 * before any longer string that starts with it.
 */
public final class KeyCodec {
    private static final int ESCAPE = 0x00;
    private static final int END = 0x01;
    private static final int ESCAPED_ZERO = 0xFF;
    private static final int END_BYTES = 2;

    /** A byte that never occurs in UTF-8. */
    private static final byte NO_TEXT = (byte) 0xFF;

    /** The size of the suffix that follows the key in a row key of the version table. */
    public static final int VERSION_BYTES = 2 * Long.BYTES;

    private KeyCodec() {}

    public static byte[] ofTimeline(TimelineId timeline) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(timeline.id()).array();
    }

    /** Returns the encoded key with its timeline replaced. */
    public static byte[] onTimeline(TimelineId timeline, byte[] key) {
        if (ByteBuffer.wrap(key).getInt() == timeline.id()) {
            return key;
        }
        byte[] other = key.clone();
        ByteBuffer.wrap(other).putInt(timeline.id());
        return other;
    }

    public static TimelineId timelineOf(byte[] key) {
        return new TimelineId(ByteBuffer.wrap(key).getInt());
    }

    public static byte[] ofNamespace(TimelineId timeline, String namespace) {
        return writeNamespace(ByteWriter.begin(), timeline, namespace).toBytes();
    }

    /** Encodes the timeline and namespace of an agent. */
    public static byte[] ofNamespace(Agent agent) {
        return ofNamespace(agent.timeline(), agent.namespace());
    }

    public static byte[] ofAgent(Agent agent) {
        return write(ByteWriter.begin(), agent).toBytes();
    }

    public static byte[] ofKey(Key key) {
        return write(ByteWriter.begin(), key).toBytes();
    }

    /** Returns a row key of the version table. Newer versions sort first. */
    public static byte[] ofVersion(byte[] key, CommitTs commitTs, long version) {
        return ByteWriter.begin()
                .put(key)
                .putLong(~commitTs.value())
                .putLong(~version)
                .toBytes();
    }

    /** Returns the seek key for the versions of a key at or before a commit. */
    public static byte[] ofVersionsUpTo(byte[] key, CommitTs commitTs) {
        return append(key, ~commitTs.value());
    }

    public static CommitTs commitTsOfVersion(byte[] row) {
        return new CommitTs(~ByteBuffer.wrap(row).getLong(row.length - 2 * Long.BYTES));
    }

    public static long versionOfVersion(byte[] row) {
        return ~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
    }

    /** Returns a row key of a table that lists commits: the parent prefix followed by the commit_ts. */
    public static byte[] ofListed(byte[] parent, CommitTs commitTs) {
        return append(parent, commitTs.value());
    }

    public static CommitTs commitTsOfListed(byte[] row) {
        return new CommitTs(ByteBuffer.wrap(row).getLong(row.length - Long.BYTES));
    }

    /** Returns the key prefix of the rows that list a version's readers. */
    public static byte[] ofReaders(byte[] key, long version) {
        return append(key, version);
    }

    /** Returns the key prefix of the rows that list the commits of a transaction id. */
    public static byte[] ofTransactions(TxnId id) {
        return write(ByteWriter.begin(), id.value()).toBytes();
    }

    /** Returns a row key of the transactions table. Newer commits sort first. */
    public static byte[] ofTransaction(TxnId id, CommitTs commitTs) {
        return write(ByteWriter.begin(), id.value()).putLong(~commitTs.value()).toBytes();
    }

    public static CommitTs commitTsOfTransaction(byte[] row) {
        return new CommitTs(~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES));
    }

    /** Returns a row key of the deadlines table. Earlier deadlines sort first. */
    public static byte[] ofDeadline(long expiresMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(expiresMillis)
                .put(key)
                .array();
    }

    public static Key keyOfDeadline(byte[] row) {
        return keyAt(row, Long.BYTES);
    }

    /** Decodes a key that {@link #ofKey} encoded, starting at an offset in a row key. */
    public static Key keyAt(byte[] row, int offset) {
        ByteBuffer parts = ByteBuffer.wrap(row, offset, row.length - offset);
        TimelineId timeline = new TimelineId(parts.getInt());
        Agent agent = new Agent(timeline, nextText(parts), nextText(parts));
        return agent.key(nextText(parts));
    }

    /** Returns the prefix of an encoded key that identifies its agent. */
    public static byte[] agentOfKey(byte[] key) {
        return Arrays.copyOf(key, textEnd(key, textEnd(key, Integer.BYTES)));
    }

    /** Returns the offset after the text that begins at an offset. */
    static int textEnd(byte[] row, int from) {
        int end = from;
        while (row[end] != ESCAPE || row[end + 1] != END) {
            end += row[end] == ESCAPE ? END_BYTES : 1;
        }
        return end + END_BYTES;
    }

    private static String nextText(ByteBuffer parts) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(parts.remaining());
        while (true) {
            byte next = parts.get();
            if (next == ESCAPE && parts.get() == END) {
                return text.toString(StandardCharsets.UTF_8);
            }
            text.write(next);
        }
    }

    public static byte[] ofNumber(long number) {
        return ByteWriter.begin().putLong(number).toBytes();
    }

    public static long number(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Returns the ledger key of an id: its UTF-8 bytes and, if it has an owner, a 0xFF separator and the owner. */
    public static byte[] ofTxn(TxnId id) {
        byte[] value = id.value().getBytes(StandardCharsets.UTF_8);
        if (id.isCommon()) {
            return value;
        }
        byte[] owner = id.owner().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(value.length + 1 + owner.length)
                .put(value)
                .put(NO_TEXT)
                .put(owner)
                .array();
    }

    /** Returns the key prefix of all owners' ledger rows for an id. */
    public static byte[] ofOwnedTxns(TxnId id) {
        return concat(ofTxn(id.common()), new byte[] {NO_TEXT});
    }

    /** Returns the value of a refusal row: the time when the reply was stored, then its ledger key. */
    public static byte[] ofRefusal(long keptWallMillis, byte[] txn) {
        return concat(ofNumber(keptWallMillis), txn);
    }

    public static byte[] txnOfRefusal(byte[] refusal) {
        return Arrays.copyOfRange(refusal, Long.BYTES, refusal.length);
    }

    /** Returns the prefix of all keys under a parent whose next string starts with {@code prefix}. */
    public static byte[] ofPrefix(byte[] parent, String prefix) {
        byte[] ended = append(parent, prefix);
        return Arrays.copyOf(ended, ended.length - END_BYTES);
    }

    public static byte[] concat(byte[]... parts) {
        ByteWriter key = ByteWriter.begin();
        for (byte[] part : parts) {
            key.put(part);
        }
        return key.toBytes();
    }

    private static byte[] append(byte[] parent, long number) {
        return ByteWriter.begin().put(parent).putLong(number).toBytes();
    }

    public static byte[] append(byte[] parent, String text) {
        return write(ByteWriter.begin().put(parent), text).toBytes();
    }

    /** Decodes the final string of a key, which follows the parent prefix. */
    public static String lastText(byte[] key, int parentBytes) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(key.length - parentBytes);
        int end = key.length - END_BYTES;
        for (int index = parentBytes; index < end; index++) {
            text.write(key[index]);
            if (key[index] == ESCAPE) {
                index++;
            }
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private static ByteWriter writeNamespace(ByteWriter out, TimelineId timeline, String namespace) {
        return write(out.putInt(timeline.id()), namespace);
    }

    private static ByteWriter write(ByteWriter out, Agent agent) {
        return write(writeNamespace(out, agent.timeline(), agent.namespace()), agent.id());
    }

    /** Appends a key in the encoding of {@link #ofKey}. */
    public static ByteWriter write(ByteWriter out, Key key) {
        return write(write(out, key.agent()), key.name());
    }

    /** Appends an escaped string and its terminator. */
    public static ByteWriter write(ByteWriter out, String text) {
        int from = 0;
        for (int zero = text.indexOf(ESCAPE); zero >= 0; zero = text.indexOf(ESCAPE, from)) {
            out.putUtf8(text, from, zero + 1).put(ESCAPED_ZERO);
            from = zero + 1;
        }
        return out.putUtf8(text, from, text.length()).put(ESCAPE).put(END);
    }
}
