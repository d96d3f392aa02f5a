package io.statehouse.statemachine.proof;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.DroppedNames;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.ValueHome;
import io.statehouse.statemachine.erasure.Erasures;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalIndex;
import io.statehouse.statemachine.project.Projector;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Floors;
import io.statehouse.statemachine.view.Timelines;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Recomputes the rows that commits must have written and compares them with the stored rows. */
final class DerivedRows {
    private static final int NAMES_REMEMBERED_MAX = 1 << 14;

    private final Rows rows;
    private final Predicate<Key> isLosingName;

    /** Cache of the names already verified as listed since their first commit, which never changes. */
    private final Set<ByteBuffer> listed = new HashSet<>();

    DerivedRows(Rows rows) {
        this.rows = rows;
        this.isLosingName = new Erasures(rows).losingNames();
    }

    /** Recomputes the rows of a commit and compares them with the stored rows. */
    Findings compare(JournalRecord record) {
        CommittedTransaction commit = record.commit();
        Comparison comparison = new Comparison();
        StateDigest digest;
        try (WriteUnit expected = new WriteUnit(rows)) {
            digest = Projector.project(commit, expected, StateDigest.EMPTY, ValueHome.VERSIONS);
            JournalIndex.index(commit, record.nonce().length > 0, expected);
            expected.replay(comparison);
        }
        String wrong = comparison.wrong == null ? firstWrongName(commit) : comparison.wrong;
        return new Findings(wrong == null ? firstWronglyErased(commit) : wrong, digest);
    }

    /** Checks that each version marked as erased has no row and is below the retention floor. */
    private @Nullable String firstWronglyErased(CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            if (event instanceof KeyEvent.EntryErased erased && !erased.key().isPlaceholder()) {
                Agent agent = erased.key().agent();
                byte[] row = KeyCodec.ofVersion(KeyCodec.ofKey(erased.key()), commit.commitTs(), erased.version());
                if (rows.get(Table.VERSIONS, row) != null) {
                    return "a version exists although the journal marks it as erased";
                }
                CommitTs floor =
                        Floors.find(rows, agent.timeline(), agent.namespace()).floor();
                // A deleted timeline retains no history.
                boolean exists = Timelines.exists(rows, agent.timeline(), agent.namespace());
                if (exists && !floor.isAfter(commit.commitTs())) {
                    return "a version is erased although the namespace retains history since commit " + floor;
                }
            }
        }
        return null;
    }

    /**
     * The result of a comparison.
     *
     * @param wrong a description of the mismatch; null if there is none
     * @param digest the sum of the commit's expected version rows
     */
    record Findings(@Nullable String wrong, StateDigest digest) {}

    /** Checks agent and namespace rows separately, because the projector writes them only when they are missing. */
    private @Nullable String firstWrongName(CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            Agent agent = event.key().agent();
            byte[] agentRow = KeyCodec.ofAgent(agent);
            byte[] namespaceRow = KeyCodec.ofNamespace(agent);
            if (!(agent.id().isEmpty() || isKnownSince(Table.AGENTS, agentRow, Table.AGENT_EVENTS, commit.commitTs()))
                    || !isKnownSince(Table.NAMESPACES, namespaceRow, Table.NAMESPACE_EVENTS, commit.commitTs())) {
                return "the agent or namespace of a key is not listed since its first commit";
            }
            if (!agent.timeline().equals(TimelineId.MAIN) && !isListedOnTimeline(event.key(), commit.commitTs())) {
                return "a key of a timeline is not listed since its first commit";
            }
        }
        return null;
    }

    /**
     * Checks a timeline's key row separately: the projector writes it only when it is missing, whatever the version.
     */
    private boolean isListedOnTimeline(Key key, CommitTs at) {
        if (key.isPlaceholder() || isLosingName.test(key)) {
            return true;
        }
        byte[] row = rows.get(Table.KEYS, KeyCodec.ofKey(key));
        long since = row == null || row.length != Long.BYTES ? 0 : KeyCodec.number(row);
        return since > 0
                && since <= at.value()
                && rows.get(Table.AGENT_EVENTS, KeyCodec.ofListed(KeyCodec.ofAgent(key.agent()), new CommitTs(since)))
                        != null;
    }

    private boolean isKnownSince(Table names, byte[] name, Table events, CommitTs at) {
        ByteBuffer known = ByteBuffer.wrap(name);
        if (listed.contains(known)) {
            return true;
        }
        byte[] row = rows.get(names, name);
        if (row == null || row.length != Long.BYTES) {
            return false;
        }
        long since = KeyCodec.number(row);
        boolean isKnown = since > 0
                && since <= at.value()
                && rows.get(events, KeyCodec.ofListed(name, new CommitTs(since))) != null;
        if (isKnown && listed.size() < NAMES_REMEMBERED_MAX) {
            listed.add(known);
        }
        return isKnown;
    }

    /** A head may point to a later version of its key. It is then verified with the commit that wrote that version. */
    private boolean isLaterVersion(byte[] key, byte @Nullable [] found, byte[] made) {
        if (found == null) {
            return false;
        }
        try {
            KeyHead head = HeadCodec.decode(found);
            return head.version() > HeadCodec.decode(made).version()
                    && rows.get(Table.VERSIONS, KeyCodec.ofVersion(key, head.commitTs(), head.version())) != null;
        } catch (StoreFailedException e) {
            return false;
        }
    }

    private final class Comparison implements WriteUnit.Writer {
        private @Nullable String wrong;

        @Override
        public void put(Table table, byte[] key, byte[] value) {
            byte[] found = rows.get(table, key);
            boolean isRight = isSame(table, key, found, value)
                    || (table == Table.HEADS && isLaterVersion(key, found, value))
                    || (table == Table.KEYS && mayBeUnlisted(KeyCodec.keyAt(key, 0)));
            if (wrong == null && !isRight) {
                wrong = "a row of table " + table.diskName() + (found == null ? " is missing" : " differs");
            }
        }

        private boolean mayBeUnlisted(Key key) {
            return isLosingName.test(key) || DroppedNames.headOf(key, rows).version() > 0;
        }

        private boolean isSame(Table table, byte[] key, byte @Nullable [] found, byte[] made) {
            try {
                return found != null && Arrays.equals(WholeRows.valueOf(table, new Row(key, found), rows), made);
            } catch (StoreFailedException e) {
                return false;
            }
        }

        @Override
        public void delete(Table table, byte[] key) {}
    }
}
