package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Indexes commits by agent, namespace, transaction id, read set and the parts of their values. */
public final class JournalIndex {
    private static final byte[] EMPTY = new byte[0];

    private JournalIndex() {}

    /** Indexes a commit. Reads of absent keys are indexed only if the stored event has a nonce. */
    public static void index(CommittedTransaction commit, boolean hasNonce, WriteUnit unit) {
        for (Agent agent : agents(commit.events())) {
            if (!agent.id().isEmpty()) {
                list(Table.AGENT_EVENTS, KeyCodec.ofAgent(agent), commit, unit);
            }
            list(Table.NAMESPACE_EVENTS, KeyCodec.ofNamespace(agent), commit, unit);
        }
        for (RecordedRead read : commit.readSet()) {
            // No transaction wrote version 0, so only an erasure of names looks for its readers.
            if (read.version() > 0 || (hasNonce && read.version() == 0)) {
                list(Table.READERS, KeyCodec.ofReaders(KeyCodec.ofKey(read.key()), read.version()), commit, unit);
            }
        }
        unit.put(Table.TRANSACTIONS, KeyCodec.ofTransaction(commit.txnId(), commit.commitTs()), EMPTY);
        Parts.use(commit, unit);
    }

    /**
     * Returns the next commit that wrote to an agent on its own timeline, also below the retention floor; null if there is none.
     *
     * @param agent with an empty id, any agent of the namespace
     */
    public static @Nullable CommitTs next(Agent agent, CommitTs after, Rows rows) {
        boolean isAny = agent.id().isEmpty();
        byte[] parent = isAny ? KeyCodec.ofNamespace(agent) : KeyCodec.ofAgent(agent);
        KeyRange later = KeyRange.ofPrefix(parent).startingAt(KeyCodec.ofListed(parent, after.next()));
        try (Cursor cursor = rows.ascending(isAny ? Table.NAMESPACE_EVENTS : Table.AGENT_EVENTS, later)) {
            return cursor.advance() ? KeyCodec.commitTsOfListed(cursor.key()) : null;
        }
    }

    /** Returns the distinct agents of the events. */
    private static Collection<Agent> agents(List<KeyEvent> events) {
        if (events.size() == 1) {
            return List.of(events.getFirst().key().agent());
        }
        Set<Agent> agents = new LinkedHashSet<>();
        for (KeyEvent event : events) {
            agents.add(event.key().agent());
        }
        return Collections.unmodifiableCollection(agents);
    }

    private static void list(Table table, byte[] parent, CommittedTransaction commit, WriteUnit unit) {
        unit.put(table, KeyCodec.ofListed(parent, commit.commitTs()), EMPTY);
    }
}
