package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.state.KeyHeads;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first change of an agent after a commit, within one log entry.
 *
 * <p>Naming the changed key takes a read of the whole commit. All losers of a race need the same one, so the result is kept.
 */
public final class AgentChanges {
    private final Rows rows;
    private final Map<Write, CreatedVersion> known = new HashMap<>();
    private long journalBytes;

    /** A commit that wrote to an agent on the agent's own timeline. */
    private record Write(CommitTs at, Agent agent) {}

    AgentChanges(Rows rows) {
        this.rows = rows;
    }

    /** Returns the bytes of the journal that were read. They are the same on every replica. */
    public long journalBytes() {
        return journalBytes;
    }

    /** Returns whether finding the first change would read the journal. The agent's timeline need not exist. */
    public boolean needsJournal(CommitTs after, Agent agent) {
        Write write = Timelines.exists(rows, agent.timeline(), agent.namespace()) ? firstWrite(after, agent) : null;
        return write != null && !known.containsKey(write);
    }

    KeyHeads.@Nullable Change first(CommitTs after, Agent agent) {
        Write write = firstWrite(after, agent);
        if (write == null) {
            CommitTs deletion = DroppedNames.lastDeletion(agent, rows);
            return deletion.isAfter(after) ? new KeyHeads.Change(agent.key(""), 0, deletion) : null;
        }
        CreatedVersion created = known.computeIfAbsent(write, this::readFirstVersion);
        return new KeyHeads.Change(agent.key(created.key().name()), created.version(), write.at());
    }

    void clear() {
        known.clear();
    }

    private @Nullable Write firstWrite(CommitTs after, Agent agent) {
        Lineage lineage = Timelines.lineage(rows, agent.timeline(), agent.namespace());
        for (Lineage.Span span : lineage.spans().reversed()) {
            Agent there = new Agent(span.timeline(), agent.namespace(), agent.id());
            Row first = span.upTo().isAfter(after) ? firstListedAfter(after, there) : null;
            CommitTs at = first == null ? null : KeyCodec.commitTsOfListed(first.key());
            if (at != null && !at.isAfter(span.upTo())) {
                return new Write(at, there);
            }
        }
        return null;
    }

    private @Nullable Row firstListedAfter(CommitTs after, Agent agent) {
        byte[] listed = KeyCodec.ofAgent(agent);
        byte[] next = KeyCodec.ofListed(listed, after.next());
        return rows.first(Table.AGENT_EVENTS, KeyRange.ofPrefix(listed).startingAt(next));
    }

    private CreatedVersion readFirstVersion(Write write) {
        byte[] row = JournalCodec.rowOf(write.at(), rows);
        journalBytes += row.length;
        for (CreatedVersion created : JournalCodec.decodeVersions(row)) {
            if (created.key().agent().equals(write.agent())) {
                return created;
            }
        }
        throw new StoreFailedException("commit " + write.at() + " is listed under "
                + write.agent().id() + " and not in the journal; this replica must stop");
    }
}
