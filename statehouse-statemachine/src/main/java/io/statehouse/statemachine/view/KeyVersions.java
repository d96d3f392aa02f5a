package io.statehouse.statemachine.view;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.HeadCodec;
import io.statehouse.statemachine.codec.JournalValues;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.state.KeyHead;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Rows;
import io.statehouse.statemachine.storage.Table;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Looks up versions of keys as of a commit, reusing one cursor across lookups.
 *
 * <p>A current read takes two point lookups: the key's head and the version that it refers to. A historical read takes
 * a seek.
 */
public final class KeyVersions implements AutoCloseable {
    private final Rows rows;
    private final CommitTs at;

    /** Opened lazily. */
    private @Nullable Cursor opened;

    /** Creates a reader that ignores the versions of commits after {@code at}. */
    public KeyVersions(Rows rows, CommitTs at) {
        this.rows = rows;
        this.at = at;
    }

    /** Returns the newest version of a key; null if there is none. */
    @Nullable
    StoredEntry newest(byte[] key) {
        byte[] found = rows.get(Table.HEADS, key);
        if (found == null) {
            return null;
        }
        KeyHead head = HeadCodec.decode(found);
        StoredEntry entry =
                head.commitTs().isAfter(at) ? null : entryOf(head, key, HeadCodec.decodeJournalValue(found));
        if (entry != null) {
            return entry;
        }
        // A later commit has superseded the version, and retention may have removed it, so fall back to a seek.
        return newestUpTo(key, at) ? EntryCodec.decode(row(), rows) : null;
    }

    private @Nullable StoredEntry entryOf(KeyHead head, byte[] key, int journalValue) {
        if (journalValue != JournalValues.NONE) {
            return EntryCodec.decode(head, journalValue, rows);
        }
        byte[] place = KeyCodec.ofVersion(key, head.commitTs(), head.version());
        byte[] version = rows.get(Table.VERSIONS, place);
        return version == null ? null : EntryCodec.decode(new Row(place, version), rows);
    }

    /** Returns the newest version of a key without its value; null if there is none. */
    @Nullable
    KeyHead newestHead(byte[] key) {
        byte[] found = rows.get(Table.HEADS, key);
        if (found == null) {
            return null;
        }
        KeyHead head = HeadCodec.decode(found);
        if (!head.commitTs().isAfter(at)) {
            return head;
        }
        return newestUpTo(key, at) ? EntryCodec.decodeHead(row()) : null;
    }

    /**
     * Returns the row of one version; null if there is none.
     *
     * <p>Versions increase with commits, so this is a binary search over commits. The number of seeks is logarithmic in
     * the length of the history.
     */
    public @Nullable Row ofVersion(byte[] key, long version) {
        if (version < 1 || !newestUpTo(key, at) || version > currentVersion()) {
            return null;
        }
        // Invariant: the version's commit is in (low, high].
        long low = 0;
        long high = currentCommit();
        while (low + 1 < high) {
            long middle = low + (high - low) / 2;
            if (newestUpTo(key, new CommitTs(middle)) && currentVersion() >= version) {
                high = currentCommit();
            } else {
                low = middle;
            }
        }
        return withinCommit(key, new CommitTs(high), version) ? row() : null;
    }

    /** Returns the newest version of a key at or below {@code version}; null if there is none. */
    @Nullable
    Row newestUpToVersion(byte[] key, long version) {
        boolean isCurrent = newestUpTo(key, at);
        return isCurrent && currentVersion() > version ? ofVersion(key, version) : isCurrent ? row() : null;
    }

    /** Returns the version before the one at the cursor; null if there is none. */
    @Nullable
    Row older(byte[] key) {
        return cursor().advance() && isOf(key) ? row() : null;
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }

    /** A commit may contain many versions of a key. Their rows are ordered, so one seek finds the requested one. */
    private boolean withinCommit(byte[] key, CommitTs commitTs, long version) {
        cursor().seek(KeyCodec.ofVersion(key, commitTs, version));
        return cursor().advance() && isOf(key) && currentVersion() == version;
    }

    private boolean newestUpTo(byte[] key, CommitTs upTo) {
        cursor().seek(KeyCodec.ofVersionsUpTo(key, upTo));
        return cursor().advance() && isOf(key);
    }

    private boolean isOf(byte[] key) {
        byte[] row = cursor().key();
        return row.length == key.length + KeyCodec.VERSION_BYTES
                && Arrays.equals(row, 0, key.length, key, 0, key.length);
    }

    private Cursor cursor() {
        if (opened == null) {
            opened = rows.ascending(Table.VERSIONS, KeyRange.all());
        }
        return opened;
    }

    private long currentVersion() {
        return KeyCodec.versionOfVersion(cursor().key());
    }

    private long currentCommit() {
        return KeyCodec.commitTsOfVersion(cursor().key()).value();
    }

    private Row row() {
        return new Row(cursor().key(), cursor().value());
    }
}
