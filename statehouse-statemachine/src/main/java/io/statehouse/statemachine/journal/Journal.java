package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HollowCodec;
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

/** The ordered history of commits, readable by range or by agent, in either direction. */
public final class Journal {
    private final Store store;
    private final Supplier<CommitTs> latest;

    /** @param latest the last commit that readers may see */
    public Journal(Store store, Supplier<CommitTs> latest) {
        this.store = store;
        this.latest = latest;
    }

    /**
     * Adds a commit's journal rows to a unit and returns the new chain hash.
     *
     * @param hashes the chain hash before the commit and the digest after it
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

    /** Returns the digest as of a commit; null if the commit is hollow. */
    public static @Nullable StateDigest digestAt(CommitTs at, Rows rows) {
        if (at.equals(CommitTs.ZERO)) {
            return StateDigest.EMPTY;
        }
        byte[] row = JournalCodec.rowOf(at, rows);
        return HollowCodec.isHollow(row) ? null : JournalCodec.decodeDigest(row);
    }

    /**
     * Reads one page. For any query, it scans at most {@code rowsMax} rows and returns at most about {@code bytesMax}
     * bytes.
     *
     * <p>Throws {@link io.statehouse.statemachine.CompactedException} if the page reaches below the retention floor of
     * its namespace. A query of the whole journal has no floor; it reports removed versions as erased.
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
     * A summary of the commits in a range, without their events.
     *
     * @param commits the number of commits counted
     * @param first the oldest commit; zero if there is none
     * @param counted the last commit counted
     * @param last the newest commit
     */
    public record Listed(int commits, CommitTs first, CommitTs counted, CommitTs last) {
        static final Listed NONE = new Listed(0, CommitTs.ZERO, CommitTs.ZERO, CommitTs.ZERO);

        public boolean hasMore() {
            return last.isAfter(counted);
        }
    }

    /** Counts up to {@code countedMax} commits of a range, and finds the first and last commit of the whole range. */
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

    /** Counts up to {@code countedMax} commits of a range, and reports the last one counted as the newest. */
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
                    commits.scope().cut(JournalCodec.decode(at, row).withoutPlaceholders());
            if (inScope != null) {
                events.add(inScope);
                bytes += row.length;
            }
        }
        return new JournalPage(events, null);
    }

    /** Returns a commit, or null if {@code at} is zero or after the latest commit. */
    public @Nullable CommittedTransaction find(CommitTs at) {
        return at.equals(CommitTs.ZERO) || at.isAfter(latest.get())
                ? null
                : JournalCodec.read(at, store).withoutPlaceholders();
    }

    /** Returns an existing commit with its hashes and with the placeholders of erased names. */
    public JournalRecord record(CommitTs at) {
        return JournalRecord.of(at, store);
    }

    /** Returns the whole commit that {@link JournalIndex#next} finds; null if there is none. */
    public @Nullable CommittedTransaction next(Agent agent, CommitTs after) {
        CommitTs at = JournalIndex.next(agent, after, store);
        return at == null ? null : find(at);
    }

    /** Returns the chain hash of an existing commit. */
    public byte[] chainHash(CommitTs at) {
        return HollowCodec.chainHashAt(at, store);
    }

    TxnId txnId(CommitTs at) {
        return JournalCodec.decodeTxnId(JournalCodec.rowOf(at, store));
    }

    /** Returns the wall time of a commit, or 0 for commit_ts 0. */
    public long wallMillis(CommitTs at) {
        return at.equals(CommitTs.ZERO) ? 0 : JournalCodec.decodeWallMillis(JournalCodec.rowOf(at, store));
    }

    /** Returns the last commit whose wall time is at or before the given time. */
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

    /** Returns the last commit in a range that is at or before the given time. {@code from} must be early enough. */
    public CommitTs latestAt(long wallMillis, CommitTs from, CommitTs to) {
        return LogTimeResets.latestAt(wallMillis, from, to, store);
    }
}
