package io.statehouse.raft.read;

import java.util.concurrent.atomic.AtomicLong;

/** The commit index last sent to one follower, whether or not it has responded. */
final class AnnouncedCommit {
    private final AtomicLong index = new AtomicLong(-1);

    void announce(long commitIndex) {
        index.accumulateAndGet(commitIndex, Math::max);
    }

    boolean covers(long commitIndex) {
        return index.get() >= commitIndex;
    }
}
