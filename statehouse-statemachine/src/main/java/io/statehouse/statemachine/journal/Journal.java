package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.JournalRecord;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.EventSeal;
import io.statehouse.statemachine.state.CommitHashes;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import io.statehouse.statemachine.view.Floors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The committed transactions in order, read by range, by agent, and from either end. */
public final class Journal {
    private final Store store;
    private final Supplier<CommitTs> latest;

    /** @param latest the last commit that readers may see */
    public Journal(Store store, Supplier<CommitTs> latest) {
        this.store = store;
        this.latest = latest;
    }

    /**
     * Puts a commit's journal rows into a unit and returns the chain's hash with it.
     *
     * @param hashes the chain's hash before the commit and the digest with it
     */
    public static byte[] append(CommittedTransaction commit, EventSeal seal, CommitHashes hashes, WriteUnit unit) {
        byte[] event = JournalCodec.encodeEvent(commit, seal);
        byte[] chain = HashChain.next(hashes.chain(), event, seal.hasNonce());
        byte[] at = KeyCodec.ofNumber(commit.commitTs().value());
        unit.put(
                Table.JOURNAL,
                at,
                JournalCodec.encodeRow(commit, event, seal.salt(), new CommitHashes(chain, hashes.digest())));
        JournalIndex.index(commit, seal.hasNonce(), unit);
        return chain;
    }

    public static StateDigest digestAt(CommitTs at, Rows rows) {
        return at.equals(CommitTs.ZERO) ? StateDigest.EMPTY : JournalCodec.decodeDigest(JournalCodec.rowOf(at, rows));
    }

    /**
     * Reads one page. Bounded work: looks at no more than {@code rowsMax} rows and returns about {@code bytesMax} bytes at
     * most, whatever the query asks for.
     *
     * <p>A page that reaches below the floor of its namespace is none but a {@link
     * io.statehouse.statemachine.CompactedException}. The whole journal has no floor: what retention has let go is said so.
     */
    public JournalPage read(JournalQuery query, int rowsMax, long bytesMax) {
        if (rowsMax < 1) {
            throw new IllegalArgumentException("a page of " + rowsMax + " rows is too small; the minimum is 1");
        }
        long from = query.from().value();
        long to = Math.min(query.to().value(), latest.get().value());
        if (from > to) {
            return new JournalPage(List.of(), null);
        }
        try (QueriedCommits commits = new QueriedCommits(store, query, new CommitTs(to))) {
            JournalPage page = page(commits, rowsMax, bytesMax);
            requireKept(query, page);
            return page;
        }
    }

    private void requireKept(JournalQuery query, JournalPage page) {
        CommitTs next = page.next();
        CommitTs lowest = query.isReverse() && next != null ? next.next() : query.from();
        switch (query.scope()) {
            case JournalQuery.Scope.Whole whole -> {}
            case JournalQuery.Scope.OfNamespace of -> Floors.require(store, of.timeline(), of.namespace(), lowest);
            case JournalQuery.Scope.OfAgent of ->
                Floors.require(store, of.agent().timeline(), of.agent().namespace(), lowest);
        }
    }

    /**
     * The commits that are listed in some range, without what they wrote.
     *
     * @param commits how many were counted
     * @param first the oldest; zero = there is none
     * @param counted the last one that was counted
     * @param last the newest
     */
    public record Listed(int commits, CommitTs first, CommitTs counted, CommitTs last) {
        static final Listed NONE = new Listed(0, CommitTs.ZERO, CommitTs.ZERO, CommitTs.ZERO);

        public boolean hasMore() {
            return last.isAfter(counted);
        }
    }

    /** Counts the commits of a range up to a bound, and finds the first and the last of all of them. */
    public Listed list(JournalQuery query, int countedMax) {
        Listed counted = count(query, countedMax);
        if (counted.commits() < countedMax) {
            return counted;
        }
        JournalQuery back = new JournalQuery(query.scope(), query.from(), query.to(), true);
        try (QueriedCommits commits = new QueriedCommits(store, back, endOf(query))) {
            CommitTs newest = commits.advance() ? commits.at() : counted.last();
            return new Listed(counted.commits(), counted.first(), counted.counted(), newest);
        }
    }

    /** Counts the commits of a range up to a bound, and takes the last that was counted for the last of all. */
    public Listed count(JournalQuery query, int countedMax) {
        CommitTs to = endOf(query);
        if (query.from().isAfter(to)) {
            return Listed.NONE;
        }
        CommitTs first = CommitTs.ZERO;
        CommitTs last = CommitTs.ZERO;
        int commits = 0;
        JournalQuery forward = new JournalQuery(query.scope(), query.from(), to, false);
        try (QueriedCommits listed = new QueriedCommits(store, forward, to)) {
            while (commits < countedMax && listed.advance()) {
                last = listed.at();
                first = commits == 0 ? last : first;
                commits++;
            }
        }
        return new Listed(commits, first, last, last);
    }

    private CommitTs endOf(JournalQuery query) {
        return query.to().isAfter(latest.get()) ? latest.get() : query.to();
    }

    private JournalPage page(QueriedCommits commits, int rowsMax, long bytesMax) {
        List<CommittedTransaction> events = new ArrayList<>();
        long bytes = 0;
        for (int rows = 0; commits.advance(); rows++) {
            CommitTs at = commits.at();
            if (rows >= rowsMax || bytes >= bytesMax) {
                return new JournalPage(events, at);
            }
            byte[] found = commits.row();
            byte[] row = found == null ? JournalCodec.rowOf(at, store) : found;
            CommittedTransaction inScope =
                    commits.scope().cut(JournalCodec.decode(row).withoutPlaceholders());
            if (inScope != null) {
                events.add(inScope);
                bytes += row.length;
            }
        }
        return new JournalPage(events, null);
    }

    /** One commit; null before the first and beyond the last. */
    public @Nullable CommittedTransaction find(CommitTs at) {
        return at.equals(CommitTs.ZERO) || at.isAfter(latest.get())
                ? null
                : JournalCodec.read(at, store).withoutPlaceholders();
    }

    /** Returns a commit that has happened, with its hashes and with the placeholders of erased names. */
    public JournalRecord record(CommitTs at) {
        return JournalRecord.of(at, store);
    }

    /** Returns the whole commit that {@link JournalIndex#next} finds; null if there is none. */
    public @Nullable CommittedTransaction next(Agent agent, CommitTs after) {
        CommitTs at = JournalIndex.next(agent, after, store);
        return at == null ? null : find(at);
    }

    TxnId txnId(CommitTs at) {
        return JournalCodec.decodeTxnId(JournalCodec.rowOf(at, store));
    }

    /** Wall time of a commit; 0 before the first. */
    public long wallMillis(CommitTs at) {
        return at.equals(CommitTs.ZERO) ? 0 : JournalCodec.decodeWallMillis(JournalCodec.rowOf(at, store));
    }

    /** The last commit whose wall time is at or before an instant. */
    public CommitTs latestAt(long wallMillis) {
        CommitTs last = latest.get();
        for (CommitTs reset : LogTimeResets.all(store)) {
            if (!reset.isAfter(last)) {
                if (wallMillis(reset) <= wallMillis) {
                    return latestAt(wallMillis, reset, last);
                }
                last = new CommitTs(reset.value() - 1);
            }
        }
        return latestAt(wallMillis, CommitTs.ZERO, last);
    }

    /** The same among some commits, of which the first is known to be early enough. */
    public CommitTs latestAt(long wallMillis, CommitTs from, CommitTs to) {
        return LogTimeResets.latestAt(wallMillis, from, to, store);
    }
}
