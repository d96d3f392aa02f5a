package io.statehouse.statemachine.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Allowance;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalIndex;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.Floors;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The history of one agent, or of the whole namespace, on one timeline. An erasure processes each lane in commit order.
 *
 * @param agent has an empty id for the whole namespace
 * @param only the commits to visit if they are known without a walk over the agent's history; null = all
 */
record Lane(Agent agent, @Nullable NavigableSet<CommitTs> only) {
    /** The most rows of the version table that are read to find the commits of single keys. */
    private static final int VERSION_ROWS_MAX = 10_000;

    /** Reading such a row costs much less than processing an operation. */
    private static final int ROWS_PER_OPERATION = 5;

    /** The most bytes of values in those rows. A row holds its value unless the value is most of its commit. */
    private static final long VERSION_BYTES_MAX = 64L << 20;

    /** For a larger value, a row holds only the list of its parts. */
    private static final long INLINE_BYTES_MAX = 1 << 20;

    /** Skipping a value costs much less than rewriting it. */
    private static final int SKIPPED_BYTES_PER_BYTE = 16;

    static Lane of(ErasureScope scope, int timeline, String agentId, Rows rows, ErasureBudget budget) {
        Agent agent = new Agent(new TimelineId(timeline), scope.namespace(), agentId);
        List<ErasureTarget> targets = scope.targetsOf(agentId);
        Allowance read = Allowance.of(VERSION_ROWS_MAX);
        Allowance bytes = Allowance.of(VERSION_BYTES_MAX);
        NavigableSet<CommitTs> only = commitsOf(targets, agent, rows, read, bytes);
        budget.bytes().spend(bytes.spent() / SKIPPED_BYTES_PER_BYTE);
        budget.operations().spend((read.spent() + targets.size() / ROWS_PER_OPERATION) / ROWS_PER_OPERATION);
        return new Lane(agent, only);
    }

    private static @Nullable NavigableSet<CommitTs> commitsOf(
            List<ErasureTarget> targets, Agent agent, Rows rows, Allowance read, Allowance bytes) {
        NavigableSet<CommitTs> commits = new TreeSet<>();
        if (JournalIndex.next(agent, CommitTs.ZERO, rows) == null) {
            return commits;
        }
        // Retention and the deletion of a timeline remove version rows, and leave the events.
        boolean hasAllVersions = Timelines.exists(rows, agent.timeline(), agent.namespace())
                && Floors.find(rows, agent.timeline(), agent.namespace())
                        .floor()
                        .equals(CommitTs.ZERO);
        for (ErasureTarget target : targets) {
            if (target.kind() == ErasureTarget.Kind.VERSION) {
                if (target.timeline().equals(agent.timeline())) {
                    commits.add(target.commitTs());
                }
            } else if (!hasAllVersions || !(target.isOneKey() || target.kind() == ErasureTarget.Kind.LIST)) {
                return null;
            } else {
                for (byte[] prefix : prefixesOf(target, agent)) {
                    if (!addCommits(prefix, commits, rows, read, bytes)) {
                        return null;
                    }
                }
            }
        }
        return commits;
    }

    private static boolean addCommits(
            byte[] prefix, Set<CommitTs> commits, Rows rows, Allowance read, Allowance bytes) {
        read.spend(1);
        try (Cursor versions = rows.ascending(Table.VERSIONS, KeyRange.ofPrefix(prefix))) {
            while (read.hasRoom() && bytes.hasRoom() && versions.advance()) {
                read.spend(1);
                // Not the length of the row: replicas may store the same value in different places.
                long size = EntryCodec.decodeValueBytes(new Row(versions.key(), versions.value()));
                bytes.spend(Math.clamp(size, 0, INLINE_BYTES_MAX));
                commits.add(KeyCodec.commitTsOfVersion(versions.key()));
            }
        }
        return read.hasRoom() && bytes.hasRoom();
    }

    /** Returns the ranges of {@link Table#READERS} with the reads of the lane's keys in the scope, ascending. */
    List<KeyRange> readers(ErasureScope scope) {
        return scope.targetsOf(agent.id()).stream()
                .filter(ErasureTarget::isWholeHistory)
                .flatMap(target -> prefixesOf(target, agent).stream())
                .sorted(Arrays::compareUnsigned)
                .map(KeyRange::ofPrefix)
                .toList();
    }

    /** Returns the prefixes of the rows that may belong to a target, in the tables that are ordered by key. */
    private static List<byte[]> prefixesOf(ErasureTarget target, Agent agent) {
        if (agent.id().isEmpty()) {
            return List.of(KeyCodec.ofNamespace(agent));
        }
        byte[] key = KeyCodec.ofKey(agent.key(target.name()));
        return switch (target.kind()) {
            case NAMESPACE, AGENT, PREFIX -> List.of(KeyCodec.ofPrefix(KeyCodec.ofAgent(agent), target.name()));
            case KEY, PAST, VERSION -> List.of(key);
            case LIST ->
                List.of(key, KeyCodec.ofPrefix(KeyCodec.ofAgent(agent), KeyOperation.Append.itemPrefix(target.name())));
        };
    }

    /** Returns the next commit to visit after one commit through another; null if there is none. */
    @Nullable
    CommitTs next(CommitTs after, CommitTs through, Rows rows) {
        CommitTs next = only == null ? JournalIndex.next(agent, after, rows) : only.higher(after);
        return next == null || next.isAfter(through) ? null : next;
    }

    /** Returns the positions of a commit's events that are in this lane and in the scope. */
    List<Integer> covered(CommittedTransaction commit, ErasureScope scope) {
        List<Integer> positions = new ArrayList<>();
        for (int position = 0; position < commit.events().size(); position++) {
            KeyEvent event = commit.events().get(position);
            Agent written = event.key().agent();
            boolean isInLane = written.timeline().equals(agent.timeline())
                    && !written.id().isEmpty()
                    && (agent.id().isEmpty() || agent.id().equals(written.id()));
            if (isInLane && scope.covers(event.key(), event.version())) {
                positions.add(position);
            }
        }
        return positions;
    }
}
