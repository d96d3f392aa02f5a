package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.Timelines;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Iterates over the commits that match a query, across its timeline and that timeline's ancestors. */
final class QueriedCommits implements AutoCloseable {
    private final Store store;
    private final CommitTs from;
    private final boolean isReverse;
    /** The parts not yet opened, in iteration order. */
    private final Deque<Part> rest = new ArrayDeque<>();

    private @Nullable Part part;
    private @Nullable Cursor cursor;

    /**
     * The portion of a query on one timeline. The commits of different parts do not overlap.
     *
     * @param listed the key prefix of the rows that list the commits
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(JournalQuery.Scope scope, Table table, byte[] listed, CommitTs to) {
        private KeyRange startingAt(CommitTs from) {
            return KeyRange.between(KeyCodec.ofListed(listed, from), KeyCodec.ofListed(listed, to.next()));
        }
    }

    /**
     * @param to the last commit to return; overrides the query's upper bound
     */
    QueriedCommits(Store store, JournalQuery query, CommitTs to) {
        this.store = store;
        this.from = query.from();
        this.isReverse = query.isReverse();
        switch (query.scope()) {
            case JournalQuery.Scope.Whole whole -> add(new Part(whole, Table.JOURNAL, new byte[0], to));
            case JournalQuery.Scope.OfNamespace of -> {
                for (Lineage.Span span : lineage(of)) {
                    var there = new JournalQuery.Scope.OfNamespace(span.timeline(), of.namespace());
                    add(new Part(
                            there,
                            Table.NAMESPACE_EVENTS,
                            KeyCodec.ofNamespace(span.timeline(), of.namespace()),
                            span.asOf(to).upTo()));
                }
            }
            case JournalQuery.Scope.OfAgent of -> {
                for (Lineage.Span span : lineage(of.namespace())) {
                    Agent agent = new Agent(
                            span.timeline(), of.agent().namespace(), of.agent().id());
                    var there = new JournalQuery.Scope.OfAgent(agent);
                    add(new Part(
                            there,
                            Table.AGENT_EVENTS,
                            KeyCodec.ofAgent(agent),
                            span.asOf(to).upTo()));
                }
            }
        }
    }

    private List<Lineage.Span> lineage(JournalQuery.Scope.OfNamespace of) {
        return Timelines.lineage(store, of.timeline(), of.namespace()).spans();
    }

    /** Queues a part. Parts must be added newest first. */
    private void add(Part next) {
        if (from.isAfter(next.to())) {
            return;
        }
        if (isReverse) {
            rest.addLast(next);
        } else {
            rest.addFirst(next);
        }
    }

    boolean advance() {
        while (cursor == null || !cursor.advance()) {
            close();
            part = rest.poll();
            if (part == null) {
                return false;
            }
            KeyRange range = part.startingAt(from);
            cursor = isReverse ? store.descending(part.table(), range) : store.ascending(part.table(), range);
        }
        return true;
    }

    /** Returns the commit that the last {@link #advance} moved to. */
    CommitTs at() {
        return KeyCodec.commitTsOfListed(Objects.requireNonNull(cursor).key());
    }

    /** Returns the current journal row when scanning the journal itself, or null when scanning an index. */
    byte @Nullable [] row() {
        return scope() instanceof JournalQuery.Scope.Whole
                ? Objects.requireNonNull(cursor).value()
                : null;
    }

    /** Returns the query's scope on the current timeline. */
    JournalQuery.Scope scope() {
        return Objects.requireNonNull(part).scope();
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
