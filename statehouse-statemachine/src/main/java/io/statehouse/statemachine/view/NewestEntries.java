package io.statehouse.statemachine.view;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists the entries of an agent, most recently written first.
 *
 * <p>It scans the agent's commits and skips superseded versions. Once it has skipped many relative to the number of
 * live keys, it looks up the commits of those keys through the key index and reads only them.
 */
final class NewestEntries {
    /** Limits the size of the journal rows, values included, that one page reads. */
    private static final long ROWS_BYTES_MAX = 32L << 20;

    /** The amount of wasted work after which the key index is first tried. */
    private static final int FIRST_INDEX_TRY = 64;

    /**
     * The index is used if it has at most this many keys per unit of wasted work. Otherwise it is tried again when the
     * wasted work has grown by this factor.
     */
    private static final int INDEX_TRY_FACTOR = 4;

    /** Bounds memory, because the commits of all live keys are in the heap at once. */
    private static final int INDEXED_KEYS_MAX = 1 << 16;

    private final Store store;
    private final HiddenRuns hidden;
    private final CommitTs at;
    private final UnaryOperator<StoredEntry> shown;

    /**
     * Creates a listing as of a commit.
     *
     * @param shown maps a stored entry to the entry that the view shows
     */
    NewestEntries(Store store, HiddenRuns hidden, CommitTs at, UnaryOperator<StoredEntry> shown) {
        this.store = store;
        this.hidden = hidden;
        this.at = at;
        this.shown = shown;
    }

    /** The position after a name within a commit, whose events are listed last to first. */
    private record Place(CommitTs commitTs, String name) {
        /** Parses a position; malformed text means the end of the listing. */
        static Place of(String text) {
            int colon = text.indexOf(':');
            boolean isPlace =
                    colon > 0 && colon < 19 && text.chars().limit(colon).allMatch(Character::isDigit);
            return isPlace
                    ? new Place(new CommitTs(Long.parseLong(text.substring(0, colon))), text.substring(colon + 1))
                    : new Place(CommitTs.ZERO, "");
        }

        @Override
        public String toString() {
            return commitTs + ":" + name;
        }
    }

    ListPage<NamedEntry> page(Agent agent, Lineage lineage, PageRequest request) {
        Place after = request.after() == null ? null : Place.of(request.after());
        CommitTs from = after == null || after.commitTs().isAfter(at) ? at : after.commitTs();
        Page page = new Page(agent, lineage, request, after);
        try (LineageVersions versions = new LineageVersions(store, lineage, at)) {
            for (Lineage.Span span : lineage.spans()) {
                page.add(span.asOf(from), versions);
            }
            page.addLiveCommits(versions);
        }
        return new ListPage<>(page.found, page.isFull ? String.valueOf(page.last) : null);
    }

    private final class Page {
        private final Agent agent;
        private final Lineage lineage;
        private final PageRequest request;
        private final @Nullable Place after;
        private final List<NamedEntry> found = new ArrayList<>();
        private @Nullable Place last;
        private long bytes;
        private long rowsBytes;
        private int passed;
        private boolean isBegun;
        private boolean isFull;
        private int commitsRead;
        private long nextIndexTry = FIRST_INDEX_TRY;

        /** The commits that last wrote the live keys; null = not known. */
        private @Nullable NavigableSet<CommitTs> liveCommits;

        private CommitTs reading = CommitTs.ZERO;

        Page(Agent agent, Lineage lineage, PageRequest request, @Nullable Place after) {
            this.agent = agent;
            this.lineage = lineage;
            this.request = request;
            this.after = after;
            this.last = after;
        }

        /** Adds the entries from one of the agent's timelines, newest commit first. */
        void add(Lineage.Span span, LineageVersions versions) {
            Agent there = new Agent(span.timeline(), agent.namespace(), agent.id());
            byte[] listed = KeyCodec.ofAgent(there);
            KeyRange range = KeyRange.between(
                    KeyCodec.ofListed(listed, CommitTs.ZERO),
                    KeyCodec.ofListed(listed, span.upTo().next()));
            try (Cursor commits = store.descending(Table.AGENT_EVENTS, range)) {
                while (!isFull && liveCommits == null && commits.advance()) {
                    add(KeyCodec.commitTsOfListed(commits.key()), there, versions);
                    tryIndex(versions);
                }
            }
        }

        /** Continues before the commit that was read last, if the live keys are known. */
        void addLiveCommits(LineageVersions versions) {
            Iterator<CommitTs> commits = liveCommits == null
                    ? Collections.emptyIterator()
                    : liveCommits.headSet(reading, false).descendingIterator();
            while (!isFull && commits.hasNext()) {
                CommitTs commit = commits.next();
                add(commit, new Agent(lineage.madeOn(commit), agent.namespace(), agent.id()), versions);
            }
        }

        private void tryIndex(LineageVersions versions) {
            long wasted = (long) passed + commitsRead - found.size();
            if (liveCommits == null && !isFull && wasted >= nextIndexTry) {
                nextIndexTry = INDEX_TRY_FACTOR * wasted;
                liveCommits = findLiveCommits((int) Math.min(nextIndexTry, INDEXED_KEYS_MAX), versions);
            }
        }

        /** Returns the commits that last wrote the live keys; null if the index has more than {@code keysMax} keys. */
        private @Nullable NavigableSet<CommitTs> findLiveCommits(int keysMax, LineageVersions versions) {
            NavigableSet<CommitTs> commits = new TreeSet<>();
            KeyRange range = KeyRange.ofPrefix(KeyCodec.ofPrefix(KeyCodec.ofAgent(agent), request.prefix()));
            try (Cursor names = IndexedNames.asOf(at, store, hidden, agent, lineage, range, false)) {
                for (int keys = 0; names.advance(); keys++) {
                    if (keys == keysMax) {
                        return null;
                    }
                    KeyHead head = versions.newestHead(names.key());
                    if (head != null && head.hasValue()) {
                        commits.add(head.commitTs());
                    }
                }
            }
            return commits;
        }

        private void add(CommitTs commitTs, Agent there, LineageVersions versions) {
            byte[] row = JournalCodec.rowOf(commitTs, store);
            rowsBytes += row.length;
            commitsRead++;
            reading = commitTs;
            boolean isBehind = after == null || !after.commitTs().equals(commitTs);
            Set<String> names = new HashSet<>();
            for (CreatedVersion made : JournalCodec.decodeVersions(row).reversed()) {
                String name = made.key().name();
                boolean isInScope = made.key().agent().equals(there)
                        && !made.key().isPlaceholder()
                        && name.startsWith(request.prefix());
                // Only a key's last version within a commit can be its newest.
                if (isInScope && names.add(name)) {
                    if (isBehind) {
                        add(made, commitTs, versions);
                        if (isFull) {
                            return;
                        }
                        tryIndex(versions);
                        if (liveCommits != null && !liveCommits.contains(commitTs)) {
                            break;
                        }
                    }
                    isBehind |= after != null && after.name().equals(name);
                }
            }
            if (isEnough()) {
                // No event has an empty name, so the next page resumes at the previous commit.
                last = new Place(commitTs, "");
                isFull = true;
            }
        }

        private boolean isEnough() {
            return found.size() >= request.itemsMax()
                    || bytes > request.bytesMax()
                    || (request.itemsMax() != PageRequest.ALL
                            && (passed >= StateView.NAMES_SKIPPED_MAX || rowsBytes > ROWS_BYTES_MAX));
        }

        private void add(CreatedVersion made, CommitTs commitTs, LineageVersions versions) {
            isFull = isBegun && isEnough();
            if (isFull) {
                return;
            }
            isBegun = true;
            last = new Place(commitTs, made.key().name());
            byte[] key = KeyCodec.ofKey(agent.key(made.key().name()));
            KeyHead head = versions.newestHead(key);
            boolean isNewest = head != null && head.hasValue() && head.version() == made.version();
            StoredEntry newest = isNewest ? versions.newest(key) : null;
            StoredEntry entry = newest == null ? null : shown.apply(newest);
            if (entry == null || entry.value() == null) {
                passed++;
            } else {
                found.add(new NamedEntry(made.key().name(), entry));
                bytes += made.key().name().length() + entry.value().length();
            }
        }
    }
}
