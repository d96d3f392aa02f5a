package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers provenance queries: which transaction wrote a version, what it had read, and which later ones read its
 * writes.
 *
 * <p>Reads are known only from the read sets that callers reported.
 */
public final class Provenance {
    private final Store store;
    private final Journal journal;
    private final Supplier<CommitPoint> latest;

    /** @param latest the last commit that readers may see */
    public Provenance(Store store, Journal journal, Supplier<CommitPoint> latest) {
        this.store = store;
        this.journal = journal;
        this.latest = latest;
    }

    /**
     * Returns the commit with this id, however old, or null if there is none. If the id was reused after it expired
     * from the ledger, returns the newest commit.
     */
    public @Nullable CommittedTransaction find(TxnId id) {
        return find(id, commit -> true);
    }

    /** Returns the newest commit with this id that matches the predicate. Different namespaces may use the same id. */
    public @Nullable CommittedTransaction find(TxnId id, Predicate<CommittedTransaction> isWanted) {
        CommitTs last = latest.get().commitTs();
        KeyRange range = KeyRange.ofPrefix(KeyCodec.ofTransactions(id)).startingAt(KeyCodec.ofTransaction(id, last));
        try (Cursor cursor = store.ascending(Table.TRANSACTIONS, range)) {
            while (cursor.advance()) {
                CommittedTransaction commit = journal.find(KeyCodec.commitTsOfTransaction(cursor.key()));
                if (commit != null && isWanted.test(commit)) {
                    return commit;
                }
            }
            return null;
        }
    }

    /** Returns the commit that wrote a version of a key, or null if there is no such version. */
    public @Nullable CommittedTransaction findWriter(Key key, long version) {
        StoredEntry made = new StateView(store, latest.get()).findVersion(key, version);
        return made == null ? null : journal.find(made.commitTs());
    }

    /**
     * Returns a page of the versions that a transaction read.
     *
     * @param from the index in the read set to start at
     * @param bytesMax the page ends after the read whose value takes the total above this size
     */
    public Reads reads(CommittedTransaction commit, int from, long bytesMax) {
        StateView present = new StateView(store, latest.get());
        List<Read> reads = new ArrayList<>();
        long bytes = 0;
        int next = from;
        for (; next < commit.readSet().size() && bytes <= bytesMax; next++) {
            RecordedRead read = commit.readSet().get(next);
            boolean isErased = present.isErased(read.key(), read.version());
            StoredEntry found = isErased ? null : present.findVersion(read.key(), read.version());
            // Ignore a reported read of a version that was written later, which is impossible.
            StoredEntry entry = found != null && commit.commitTs().isAfter(found.commitTs()) ? found : null;
            reads.add(new Read(read, entry, isErased));
            bytes += entry == null || entry.value() == null ? 0 : entry.value().length();
        }
        return new Reads(reads, next);
    }

    /**
     * Returns a page of the later commits that read a transaction's writes, ordered by event and then by commit.
     *
     * @param from {@link Position#START}, or the previous page's {@code next}
     */
    public Readers readers(CommittedTransaction commit, Position from, int itemsMax) {
        List<Reader> readers = new ArrayList<>();
        Position next = from;
        while (next.event() < commit.events().size()) {
            KeyEvent event = commit.events().get(next.event());
            // Ignore readers that committed before the write, whatever their read sets claim.
            CommitTs after = next.after().isAfter(commit.commitTs()) ? next.after() : commit.commitTs();
            try (Cursor cursor = store.ascending(Table.READERS, readersOf(event, after))) {
                while (cursor.advance()) {
                    CommitTs at = KeyCodec.commitTsOfListed(cursor.key());
                    if (readers.size() >= itemsMax) {
                        return new Readers(readers, next);
                    }
                    readers.add(new Reader(at, journal.txnId(at), event.key(), event.version()));
                    next = new Position(next.event(), at);
                }
            }
            next = new Position(next.event() + 1, CommitTs.ZERO);
        }
        return new Readers(readers, null);
    }

    private KeyRange readersOf(KeyEvent event, CommitTs after) {
        byte[] version = KeyCodec.ofReaders(KeyCodec.ofKey(event.key()), event.version());
        return KeyRange.between(
                KeyCodec.ofListed(version, after.next()),
                KeyCodec.ofListed(version, latest.get().commitTs().next()));
    }

    /**
     * One entry of a transaction's read set, with the version that it refers to.
     *
     * @param entry null if the version did not exist at the commit or has been erased
     * @param isErased whether retention has removed the version
     */
    public record Read(RecordedRead record, @Nullable StoredEntry entry, boolean isErased) {}

    /** A page of a read set. {@code next} is the index to resume at; on the last page it is the read set's size. */
    public record Reads(List<Read> reads, int next) {
        public Reads {
            reads = List.copyOf(reads);
        }
    }

    /** A transaction that read a version of a key. */
    public record Reader(CommitTs commitTs, TxnId txnId, Key key, long version) {}

    /** A page of the readers of a transaction's writes. {@code next} is null on the last page. */
    public record Readers(List<Reader> readers, @Nullable Position next) {
        public Readers {
            readers = List.copyOf(readers);
        }
    }

    /**
     * A cursor over the readers of a transaction's writes: an event index and the last reader commit returned for it.
     */
    public record Position(int event, CommitTs after) {
        public static final Position START = new Position(0, CommitTs.ZERO);
    }
}
