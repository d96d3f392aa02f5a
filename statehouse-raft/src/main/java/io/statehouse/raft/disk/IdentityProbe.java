package io.statehouse.raft.disk;

import io.statehouse.raft.Member;
import org.jspecify.annotations.Nullable;

/** Asks another member for its identity. */
@FunctionalInterface
interface IdentityProbe {
    /** Null when it does not answer in time; it may be down, starting, or between forming and running. */
    IdentityText.@Nullable Response query(Member peer);
}
