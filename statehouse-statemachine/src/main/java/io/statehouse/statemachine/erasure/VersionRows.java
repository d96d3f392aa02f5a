package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalValues;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.project.KeyIndexer;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;

/** Changes the rows that were derived from an erased event, so that they match the rewritten event. */
final class VersionRows {
    private final WriteUnit unit;
    private final ErasureContext.Committer committer;

    VersionRows(ErasureContext context) {
        this.unit = context.unit();
        this.committer = context.committer();
    }

    /** Replaces a value with a tombstone of the same version. */
    void replaceWithTombstone(KeyEvent.EntryPut put, CommittedTransaction commit) {
        byte[] key = KeyCodec.ofKey(put.key());
        byte[] place = KeyCodec.ofVersion(key, commit.commitTs(), put.version());
        KeyEvent tombstone = new KeyEvent.EntryDeleted(put.key(), put.version(), false, true);
        unit.put(Table.VERSIONS, place, EntryCodec.encode(tombstone, commit, JournalValues.NONE));
        committer.trim(Projector.digestOf(put, commit).minus(Projector.digestOf(tombstone, commit)));
        // Only on a deleted timeline: elsewhere the step has committed a newer delete.
        if (isHead(key, put.version(), commit.commitTs())) {
            KeyIndexer.remove(key, unit);
            unit.put(Table.HEADS, key, HeadCodec.encode(KeyHead.of(tombstone, commit.commitTs()), JournalValues.NONE));
            KeyIndexer.add(key, unit);
        }
    }

    /**
     * Removes a version that holds no value. The key itself goes with its newest version, which the walk reaches last.
     *
     * @param expiresMillis the deadline that the version had; 0 = none
     */
    void remove(KeyEvent event, CommittedTransaction commit, long expiresMillis) {
        byte[] key = KeyCodec.ofKey(event.key());
        byte[] place = KeyCodec.ofVersion(key, commit.commitTs(), event.version());
        byte[] row = unit.get(Table.VERSIONS, place);
        if (row != null) {
            committer.trim(
                    EntryCodec.add(StateDigest.EMPTY, new Row(place, row), unit).digest());
            unit.delete(Table.VERSIONS, place);
        }
        if (expiresMillis != 0) {
            unit.delete(Table.DEADLINES, KeyCodec.ofDeadline(expiresMillis, key));
        }
        if (unit.get(Table.HEADS, key) == null || isHead(key, event.version(), commit.commitTs())) {
            KeyIndexer.remove(key, unit);
            unit.delete(Table.HEADS, key);
            unit.delete(Table.KEYS, key);
            Quotas.forgetKey(event.key(), unit);
            if (event.key().agent().timeline().equals(TimelineId.MAIN)) {
                DroppedNames.forget(event.key(), unit);
            }
        }
    }

    /** Removes a commit from an agent's index, and the agent with its last commit. */
    void unlist(Agent agent, CommitTs at) {
        byte[] row = KeyCodec.ofAgent(agent);
        byte[] listed = KeyCodec.ofListed(row, at);
        unit.delete(Table.AGENT_EVENTS, listed);
        try (Cursor later =
                unit.ascending(Table.AGENT_EVENTS, KeyRange.ofPrefix(row).startingAfter(listed))) {
            if (later.advance()) {
                unit.put(
                        Table.AGENTS,
                        row,
                        KeyCodec.ofNumber(KeyCodec.commitTsOfListed(later.key()).value()));
            } else {
                unit.delete(Table.AGENTS, row);
                Quotas.forgetAgent(agent, unit);
            }
        }
    }

    private boolean isHead(byte[] key, long version, CommitTs at) {
        byte[] row = unit.get(Table.HEADS, key);
        KeyHead head = row == null ? KeyHead.NEVER : HeadCodec.decode(row);
        return head.version() == version && head.commitTs().equals(at);
    }
}
