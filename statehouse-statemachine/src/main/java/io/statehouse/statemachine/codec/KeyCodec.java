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
 * The keys of rows. Byte order is the order of the parts, texts by their UTF-8; two different tuples never make one key.
 *
 * <p>A text ends with {@code 00 01}; a {@code 00} within it becomes {@code 00 FF}. So an end sorts before any continuation.
 */
public final class KeyCodec {
    private static final int ESCAPE = 0x00;
    private static final int END = 0x01;
    private static final int ESCAPED_ZERO = 0xFF;
    private static final int END_BYTES = 2;

    /** UTF-8 has no such byte. */
    private static final byte NO_TEXT = (byte) 0xFF;

    /** What follows the key in a row of the version table. */
    public static final int VERSION_BYTES = 2 * Long.BYTES;

    private KeyCodec() {}

    public static byte[] ofTimeline(TimelineId timeline) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(timeline.id()).array();
    }

    /** The same key on another timeline. */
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

    /** That of an agent. */
    public static byte[] ofNamespace(Agent agent) {
        return ofNamespace(agent.timeline(), agent.namespace());
    }

    public static byte[] ofAgent(Agent agent) {
        return write(ByteWriter.begin(), agent).toBytes();
    }

    public static byte[] ofKey(Key key) {
        return write(ByteWriter.begin(), key).toBytes();
    }

    /** A row of the version table: newest first. */
    public static byte[] ofVersion(byte[] key, CommitTs commitTs, long version) {
        return ByteWriter.begin()
                .put(key)
                .putLong(~commitTs.value())
                .putLong(~version)
                .toBytes();
    }

    /** Where the versions of a key begin that are not newer than a commit. */
    public static byte[] ofVersionsUpTo(byte[] key, CommitTs commitTs) {
        return append(key, ~commitTs.value());
    }

    public static CommitTs commitTsOfVersion(byte[] row) {
        return new CommitTs(~ByteBuffer.wrap(row).getLong(row.length - 2 * Long.BYTES));
    }

    public static long versionOfVersion(byte[] row) {
        return ~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES);
    }

    /** A row of a table that lists commits under something: its bytes, then the commit. */
    public static byte[] ofListed(byte[] parent, CommitTs commitTs) {
        return append(parent, commitTs.value());
    }

    public static CommitTs commitTsOfListed(byte[] row) {
        return new CommitTs(ByteBuffer.wrap(row).getLong(row.length - Long.BYTES));
    }

    /** What the rows of a version's readers begin with. */
    public static byte[] ofReaders(byte[] key, long version) {
        return append(key, version);
    }

    /** What the rows of an id's commits begin with. */
    public static byte[] ofTransactions(TxnId id) {
        return write(ByteWriter.begin(), id.value()).toBytes();
    }

    /** A row of the table of transactions: newest first. */
    public static byte[] ofTransaction(TxnId id, CommitTs commitTs) {
        return write(ByteWriter.begin(), id.value()).putLong(~commitTs.value()).toBytes();
    }

    public static CommitTs commitTsOfTransaction(byte[] row) {
        return new CommitTs(~ByteBuffer.wrap(row).getLong(row.length - Long.BYTES));
    }

    /** A row of the table of deadlines: the earliest first. */
    public static byte[] ofDeadline(long expiresMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(expiresMillis)
                .put(key)
                .array();
    }

    public static Key keyOfDeadline(byte[] row) {
        return keyAt(row, Long.BYTES);
    }

    /** Decodes what {@link #ofKey} made, from an offset of a row's key. */
    public static Key keyAt(byte[] row, int offset) {
        ByteBuffer parts = ByteBuffer.wrap(row, offset, row.length - offset);
        TimelineId timeline = new TimelineId(parts.getInt());
        Agent agent = new Agent(timeline, nextText(parts), nextText(parts));
        return agent.key(nextText(parts));
    }

    /** The part of a key's row that is its agent's. */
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

    /** The row of the reply that is kept under an id: its characters and, if it has an owner, that behind a byte no text has. */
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

    /** What the rows begin with that owners have under the characters of an id. */
    public static byte[] ofOwnedTxns(TxnId id) {
        return concat(ofTxn(id.common()), new byte[] {NO_TEXT});
    }

    /** What stands under a refusal's number: when it was kept, and under which transaction id. */
    public static byte[] ofRefusal(long keptWallMillis, byte[] txn) {
        return concat(ofNumber(keptWallMillis), txn);
    }

    public static byte[] txnOfRefusal(byte[] refusal) {
        return Arrays.copyOfRange(refusal, Long.BYTES, refusal.length);
    }

    /** The beginning of every key that goes on after a parent with a text that has this prefix. */
    public static byte[] ofPrefix(byte[] parent, String prefix) {
        byte[] ended = append(parent, prefix);
        return Arrays.copyOf(ended, ended.length - END_BYTES);
    }

    /** Parts of a key, one behind the other. */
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

    /** The text with which a key goes on after its parent, and ends. */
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

    /** Adds what {@link #ofKey} makes. */
    public static ByteWriter write(ByteWriter out, Key key) {
        return write(write(out, key.agent()), key.name());
    }

    /** Adds a text with its end. */
    public static ByteWriter write(ByteWriter out, String text) {
        int from = 0;
        for (int zero = text.indexOf(ESCAPE); zero >= 0; zero = text.indexOf(ESCAPE, from)) {
            out.putUtf8(text, from, zero + 1).put(ESCAPED_ZERO);
            from = zero + 1;
        }
        return out.putUtf8(text, from, text.length()).put(ESCAPE).put(END);
    }
}
