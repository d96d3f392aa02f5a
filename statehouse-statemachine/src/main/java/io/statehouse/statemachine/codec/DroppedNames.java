package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last version of each deleted key whose name the horizon has dropped, so that its versions continue.
 *
 * <pre>
 * 04 · agent hash → last deletion · (short key hash · version)*
 * 05 · key hash   → version, once the agent's row is full
 * 06 · key hash   → time of the deletion, for the keys of approvals
 * </pre>
 *
 * <p>Numbers are varints. Keys whose hashes collide share the higher version, so a collision can skip versions but never
 * repeats one. All these deletions precede every fork, so timelines share the rows of main.
 */
public final class DroppedNames {
    private static final byte[] AGENT = {4};
    private static final byte[] KEY = {5};
    private static final byte[] TIME = {6};

    /** Only the time at which an approval's grant was deleted tells whether it was used or expired. */
    private static final String TIMED_AGENT = "@decisions";

    private static final int HASH_BYTES = 8;

    /** Enough to distinguish the keys within one row. */
    private static final int SHORT_HASH_BYTES = 5;

    private static final int KEYS_PER_ROW = 256;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_MORE = 1 << VARINT_BITS;

    private DroppedNames() {}

    /**
     * Returns the tombstone that a key without versions counts as, or {@link KeyHead#NEVER}. Its commit is the agent's
     * {@link #lastDeletion}, which is never earlier than the key's own.
     */
    public static KeyHead headOf(Key key, Rows rows) {
        AgentRow agent = HorizonCodec.wasEverSet(rows) ? AgentRow.read(key.agent(), rows) : null;
        if (agent == null) {
            return KeyHead.NEVER;
        }
        byte[] hash = hash(key);
        Long packed = agent.versions.get(shorten(hash));
        long version = packed != null ? packed : agent.isFull() ? ownVersion(hash, rows) : 0;
        return version == 0 ? KeyHead.NEVER : new KeyHead(version, agent.lastDeletion, false);
    }

    /** Returns the last commit that deleted one of the agent's dropped keys; 0 = none. */
    public static CommitTs lastDeletion(Agent agent, Rows rows) {
        AgentRow row = HorizonCodec.wasEverSet(rows) ? AgentRow.read(agent, rows) : null;
        return row == null ? CommitTs.ZERO : row.lastDeletion;
    }

    /** Returns when a dropped key was deleted, or 0 if that is not kept. */
    public static long wallMillis(Key key, Rows rows) {
        byte[] row =
                key.agent().id().equals(TIMED_AGENT) ? rows.get(Table.META, KeyCodec.concat(TIME, hash(key))) : null;
        return row == null ? 0 : varint(ByteBuffer.wrap(row));
    }

    /** Records a tombstone. For a placeholder, it records only that the agent changed. */
    public static void add(Key key, long version, CommittedTransaction commit, WriteUnit unit) {
        CommitTs at = commit.commitTs();
        AgentRow agent = Objects.requireNonNullElseGet(
                AgentRow.read(key.agent(), unit), () -> new AgentRow(at, new LinkedHashMap<>()));
        if (!key.isPlaceholder()) {
            byte[] hash = hash(key);
            if (key.agent().id().equals(TIMED_AGENT)) {
                unit.put(
                        Table.META,
                        KeyCodec.concat(TIME, hash),
                        putVarint(ByteWriter.begin(), commit.wallMillis()).toBytes());
            }
            if (!agent.isFull() || agent.versions.containsKey(shorten(hash))) {
                agent.versions.merge(shorten(hash), version, Math::max);
            } else {
                long highest = Math.max(version, ownVersion(hash, unit));
                unit.put(
                        Table.META,
                        KeyCodec.concat(KEY, hash),
                        putVarint(ByteWriter.begin(), highest).toBytes());
            }
        }
        new AgentRow(at.isAfter(agent.lastDeletion) ? at : agent.lastDeletion, agent.versions).write(key.agent(), unit);
    }

    /** Removes the hash of a key whose name is erased. */
    public static void forget(Key key, WriteUnit unit) {
        AgentRow agent = HorizonCodec.wasEverSet(unit) ? AgentRow.read(key.agent(), unit) : null;
        if (agent == null) {
            return;
        }
        byte[] hash = hash(key);
        unit.delete(Table.META, KeyCodec.concat(TIME, hash));
        int keys = agent.versions.size();
        if (agent.versions.remove(shorten(hash)) == null) {
            unit.delete(Table.META, KeyCodec.concat(KEY, hash));
            return;
        }
        // A full row must stay full, or the keys with their own rows would no longer be found.
        for (int filler = 0; agent.versions.size() < keys; filler++) {
            agent.versions.putIfAbsent(ByteBuffer.allocate(SHORT_HASH_BYTES).putInt(0, filler), 0L);
        }
        agent.write(key.agent(), unit);
    }

    /** Removes the row of an agent whose name is erased. */
    public static void forget(Agent agent, WriteUnit unit) {
        unit.delete(Table.META, AgentRow.key(agent));
    }

    private record AgentRow(CommitTs lastDeletion, Map<ByteBuffer, Long> versions) {
        static byte[] key(Agent agent) {
            return KeyCodec.concat(AGENT, hash(agent.key("")));
        }

        static @Nullable AgentRow read(Agent agent, Rows rows) {
            byte[] row = rows.get(Table.META, key(agent));
            if (row == null) {
                return null;
            }
            ByteBuffer fields = ByteBuffer.wrap(row);
            AgentRow read = new AgentRow(new CommitTs(varint(fields)), new LinkedHashMap<>());
            while (fields.hasRemaining()) {
                byte[] hash = new byte[SHORT_HASH_BYTES];
                fields.get(hash);
                read.versions.put(ByteBuffer.wrap(hash), varint(fields));
            }
            return read;
        }

        boolean isFull() {
            return versions.size() >= KEYS_PER_ROW;
        }

        @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps a whole array
        void write(Agent agent, WriteUnit unit) {
            byte[] key = key(agent);
            ByteWriter row = putVarint(ByteWriter.begin(), lastDeletion.value());
            versions.forEach((hash, version) -> putVarint(row.put(hash.array()), version));
            unit.put(Table.META, key, row.toBytes());
        }
    }

    private static long ownVersion(byte[] hash, Rows rows) {
        byte[] row = rows.get(Table.META, KeyCodec.concat(KEY, hash));
        return row == null ? 0 : varint(ByteBuffer.wrap(row));
    }

    private static byte[] hash(Key key) {
        return Arrays.copyOf(Sha256.of(KeyCodec.onTimeline(TimelineId.MAIN, KeyCodec.ofKey(key))), HASH_BYTES);
    }

    private static ByteBuffer shorten(byte[] hash) {
        return ByteBuffer.wrap(Arrays.copyOf(hash, SHORT_HASH_BYTES));
    }

    private static ByteWriter putVarint(ByteWriter out, long number) {
        return number < VARINT_MORE
                ? out.put((int) number)
                : putVarint(out.put((int) (number % VARINT_MORE) + VARINT_MORE), number >>> VARINT_BITS);
    }

    private static long varint(ByteBuffer in) {
        int first = Byte.toUnsignedInt(in.get());
        return first < VARINT_MORE ? first : (varint(in) << VARINT_BITS) + first - VARINT_MORE;
    }
}
