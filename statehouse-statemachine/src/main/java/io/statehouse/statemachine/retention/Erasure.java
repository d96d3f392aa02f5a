package io.statehouse.statemachine.retention;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StateDigest;
import io.statehouse.statemachine.codec.EntryCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.CreatedVersion;
import io.statehouse.statemachine.part.Parts;
import io.statehouse.statemachine.state.Applied.Trimming;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Erases versions: their rows at once, and their values in the journal with one rewrite for each commit that made them. */
public final class Erasure {
    private final WriteUnit unit;
    private final JournalRewrites rewrites;
    private final Trimming before;
    private final long nowMillis;
    private final TreeMap<CommitTs, Set<CreatedVersion>> gone = new TreeMap<>();
    private StateDigest trimmed;

    public Erasure(Trimming before, long logWallMillis, WriteUnit unit, JournalRewrites rewrites) {
        this.unit = unit;
        this.rewrites = rewrites;
        this.before = before;
        this.nowMillis = logWallMillis;
        this.trimmed = before.trimmed();
    }

    /** Returns the range of the versions of a key that were made before a commit, newest first. */
    static KeyRange olderThan(Key key, CommitTs at) {
        byte[] versions = KeyCodec.ofKey(key);
        return KeyRange.ofPrefix(versions).startingAt(KeyCodec.ofVersionsUpTo(versions, new CommitTs(at.value() - 1)));
    }

    /** Erases all versions of a key that were made before a commit, and returns whether there were any. */
    boolean eraseOlder(Key key, CommitTs at) {
        List<Row> older = unit.all(Table.VERSIONS, olderThan(key, at));
        for (Row row : older) {
            long _ = erase(key, row);
        }
        return !older.isEmpty();
    }

    /** Erases one version and returns the stored size of its value. */
    long erase(Key key, Row version) {
        unit.delete(Table.VERSIONS, version.key());
        EntryCodec.Sum sum = EntryCodec.add(trimmed, version, unit);
        trimmed = sum.digest();
        gone.computeIfAbsent(KeyCodec.commitTsOfVersion(version.key()), made -> new LinkedHashSet<>())
                .add(new CreatedVersion(key, KeyCodec.versionOfVersion(version.key())));
        JsonBytes value = sum.value();
        if (value == null) {
            return 0;
        }
        Parts.release(version.key(), value, nowMillis, unit);
        return value.length();
    }

    /** Whether {@link #finish} will rewrite the journal row of a commit. */
    boolean rewrites(CommitTs at) {
        return gone.containsKey(at);
    }

    /** Removes the erased values from the journal, and returns the totals of everything erased so far. */
    Trimming finish() {
        gone.forEach((at, versions) -> rewrites.erase(at, versions, unit));
        gone.clear();
        return new Trimming(before.namespaces(), trimmed);
    }
}
