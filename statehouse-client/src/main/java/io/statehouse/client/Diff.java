package io.statehouse.client;

import java.util.Iterator;
import java.util.function.Function;

/** The keys that differ between two points in history or two agents, in ascending order of their UTF-8 bytes. */
public final class Diff implements Iterable<KeyDiff> {
    private final Listing<KeyDiff> keys;
    private final long beforeTs;

    Diff(Page<KeyDiff> first, long beforeTs, Function<Page<KeyDiff>, Page<KeyDiff>> nextPage) {
        this.keys = new Listing<>(first, nextPage);
        this.beforeTs = beforeTs;
    }

    /** {@return the {@code commit_ts} at which the "before" side was read} */
    public long beforeTs() {
        return beforeTs;
    }

    /** {@return the {@code commit_ts} at which the "after" side was read} */
    public long afterTs() {
        return keys.readTs();
    }

    @Override
    public Iterator<KeyDiff> iterator() {
        return keys.iterator();
    }

    /** {@return the differences as a listing that fetches pages on demand} */
    public Listing<KeyDiff> keys() {
        return keys;
    }
}
