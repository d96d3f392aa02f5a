package io.statehouse.statemachine.project;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalValues;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.Objects;

/** Turns events into rows. Only erasure changes those rows afterwards. */
public final class Projector {
    private static final byte[] NO_VALUE = new byte[0];

    /** Reading a smaller value costs little more than finding its row. */
    private static final int SIZED_VALUE_BYTES_MIN = 16 << 10;

    private Projector() {}

    /** Writes the rows of a commit to a unit and returns the new state digest, which is independent of {@code home}. */
    public static StateDigest project(CommittedTransaction commit, WriteUnit unit, StateDigest before, ValueHome home) {
        StateDigest digest = before;
        JournalValues journal = new JournalValues(commit, home);
        for (KeyEvent event : commit.events()) {
            byte[] key = KeyCodec.ofKey(event.key());
            int journalValue = journal.next(event);
            // For a version that retention has removed, only the key name remains.
            if (!(event instanceof KeyEvent.EntryErased)) {
                byte[] row = KeyCodec.ofVersion(key, commit.commitTs(), event.version());
                unit.put(Table.VERSIONS, row, EntryCodec.encode(event, commit, journalValue));
                unit.put(Table.HEADS, key, HeadCodec.encode(KeyHead.of(event, commit.commitTs()), journalValue));
                digest = digest.plus(row, EntryCodec.encodeHeader(event, commit), valueHash(event));
            }
            if (event.key().isPlaceholder()) {
                projectParents(event.key().agent(), commit.commitTs(), unit);
            } else if (isNew(event, key, unit)) {
                projectNewKey(event.key(), key, commit.commitTs(), unit);
            }
        }
        return digest;
    }

    /** Returns the contribution of one event's row to the digest. */
    public static StateDigest digestOf(KeyEvent event, CommittedTransaction commit) {
        byte[] row = KeyCodec.ofVersion(KeyCodec.ofKey(event.key()), commit.commitTs(), event.version());
        return StateDigest.EMPTY.plus(row, EntryCodec.encodeHeader(event, commit), valueHash(event));
    }

    /** An inherited key does not start at version 1 on a timeline, so there a key is new if it is not listed yet. */
    private static boolean isNew(KeyEvent event, byte[] key, WriteUnit unit) {
        return event.key().agent().timeline().equals(TimelineId.MAIN)
                ? event.version() == 1
                : unit.get(Table.KEYS, key) == null;
    }

    /** Writes only the heads, for a store that has the version rows but no heads. */
    public static void projectHeads(CommittedTransaction commit, WriteUnit unit) {
        for (KeyEvent event : commit.events()) {
            if (!(event instanceof KeyEvent.EntryErased)) {
                byte[] key = KeyCodec.ofKey(event.key());
                byte[] version = unit.get(Table.VERSIONS, KeyCodec.ofVersion(key, commit.commitTs(), event.version()));
                int journalValue = version == null ? JournalValues.NONE : EntryCodec.decodeJournalValue(version);
                unit.put(Table.HEADS, key, HeadCodec.encode(KeyHead.of(event, commit.commitTs()), journalValue));
            }
        }
    }

    /**
     * Adds the sizes of large values to the heads that {@link #project} has put. A short command can delete or expire thousands of
     * keys, and quotas would otherwise read all their values. The sizes only save time, so a rebuilt store may lack them.
     */
    public static void recordValueSizes(CommittedTransaction commit, WriteUnit unit) {
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryPut put && put.value().length() >= SIZED_VALUE_BYTES_MIN) {
                byte[] key = KeyCodec.ofKey(put.key());
                byte[] head = Objects.requireNonNull(unit.get(Table.HEADS, key));
                if (HeadCodec.decode(head).version() == put.version()) {
                    unit.put(
                            Table.HEADS,
                            key,
                            HeadCodec.withValueBytes(head, put.value().size()));
                }
            }
        }
    }

    private static byte[] valueHash(KeyEvent event) {
        return switch (event) {
            case KeyEvent.EntryPut put -> put.value().sha256();
            case KeyEvent.EntryDeleted deleted -> NO_VALUE;
            case KeyEvent.EntryErased erased -> NO_VALUE;
        };
    }

    static void projectNewKey(Key key, byte[] row, CommitTs at, WriteUnit unit) {
        unit.put(Table.KEYS, row, KeyCodec.ofNumber(at.value()));
        projectParents(key.agent(), at, unit);
    }

    /** Lists an agent and its namespace if they are new. An agent whose name was erased has an empty id and is not listed. */
    private static void projectParents(Agent agent, CommitTs at, WriteUnit unit) {
        byte[] since = KeyCodec.ofNumber(at.value());
        if (!agent.id().isEmpty()) {
            byte[] row = KeyCodec.ofAgent(agent);
            if (unit.get(Table.AGENTS, row) != null) {
                return;
            }
            unit.put(Table.AGENTS, row, since);
        }
        byte[] namespace = KeyCodec.ofNamespace(agent);
        if (unit.get(Table.NAMESPACES, namespace) == null) {
            unit.put(Table.NAMESPACES, namespace, since);
        }
    }
}
