package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.HollowCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.RetentionCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalIndex;
import io.statehouse.statemachine.journal.LogTimeResets;
import io.statehouse.statemachine.quota.Quotas;
import io.statehouse.statemachine.state.Retained;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reduces a commit to its hash and time, and removes it from all indexes. */
final class Hollowing {
    private final WriteUnit unit;
    private final JournalRewrites rewrites;

    Hollowing(WriteUnit unit, JournalRewrites rewrites) {
        this.unit = unit;
        this.rewrites = rewrites;
    }

    /**
     * Returns whether nothing needs the commit any longer. One that created a key is needed for as long as the key exists:
     * an erasure finds a session's tool calls through it, and locates the key in older backups by it.
     */
    boolean isPossible(JournalRecord record) {
        CommittedTransaction commit = record.commit();
        CommitTs at = commit.commitTs();
        return !commit.events().isEmpty()
                && HollowCodec.fits(record)
                && record.vouchers().isEmpty()
                && !LogTimeResets.isReset(commit.txnId(), at)
                && commit.events().stream().allMatch(event -> event instanceof KeyEvent.EntryErased)
                && namespaces(commit).stream()
                        .noneMatch(namespace ->
                                at.isAfter(HorizonMark.read(namespace, unit).at()))
                && commit.events().stream()
                        .noneMatch(event -> isListedSince(Table.KEYS, KeyCodec.ofKey(event.key()), at));
    }

    void hollow(JournalRecord record) {
        CommittedTransaction commit = record.commit();
        CommitTs at = commit.commitTs();
        List<byte[]> namespaces = namespaces(commit);
        namespaces.forEach(namespace -> uncount(namespace, at));
        try (WriteUnit indexed = new WriteUnit(unit)) {
            JournalIndex.index(commit, true, indexed);
            unit.deleteRowsOf(indexed);
        }
        for (byte[] namespace : namespaces) {
            boolean _ = unlist(Table.NAMESPACES, Table.NAMESPACE_EVENTS, namespace, at);
        }
        for (KeyEvent event : commit.events()) {
            Agent agent = event.key().agent();
            if (unlist(Table.AGENTS, Table.AGENT_EVENTS, KeyCodec.ofAgent(agent), at)) {
                Quotas.forgetAgent(agent, unit);
            }
            if (event.key().isPlaceholder() && !agent.id().isEmpty()) {
                DroppedNames.add(event.key(), event.version(), commit, unit);
            }
        }
        rewrites.put(at, HollowCodec.encode(record), unit);
    }

    private static List<byte[]> namespaces(CommittedTransaction commit) {
        return commit.events().stream()
                .map(event -> event.key().agent())
                .map(agent -> new Agent(agent.timeline(), agent.namespace(), ""))
                .distinct()
                .map(KeyCodec::ofNamespace)
                .toList();
    }

    /** Retention counts a namespace's commits again when its policy changes, and will no longer find this one. */
    private void uncount(byte[] namespace, CommitTs at) {
        Retained retained = RetentionCodec.decode(Objects.requireNonNull(unit.get(Table.RETENTION, namespace)));
        for (Retained.Pass pass : Retained.Pass.values()) {
            Retained.Mark mark = retained.mark(pass);
            if (!at.isAfter(mark.at())) {
                retained = retained.with(
                        pass,
                        new Retained.Mark(mark.at(), mark.commits() - 1, mark.nextWallMillis(), mark.nextOperations()));
            } else if (mark.nextOperations() > 0 && at.equals(next(Table.NAMESPACE_EVENTS, namespace, mark.at()))) {
                retained = retained.with(pass, mark.within(0));
            }
        }
        unit.put(Table.RETENTION, namespace, RetentionCodec.encode(retained));
    }

    /** Lists a name since its next commit if this was its first. Returns true if it has no other, and so was removed. */
    private boolean unlist(Table names, Table commits, byte[] name, CommitTs at) {
        if (!isListedSince(names, name, at)) {
            return false;
        }
        CommitTs next = next(commits, name, at);
        if (next == null) {
            unit.delete(names, name);
        } else {
            unit.put(names, name, KeyCodec.ofNumber(next.value()));
        }
        return next == null;
    }

    private boolean isListedSince(Table names, byte[] name, CommitTs at) {
        byte[] since = unit.get(names, name);
        return since != null && KeyCodec.number(since) == at.value();
    }

    private @Nullable CommitTs next(Table commits, byte[] name, CommitTs after) {
        try (Cursor later =
                unit.ascending(commits, KeyRange.ofPrefix(name).startingAt(KeyCodec.ofListed(name, after.next())))) {
            return later.advance() ? KeyCodec.commitTsOfListed(later.key()) : null;
        }
    }
}
