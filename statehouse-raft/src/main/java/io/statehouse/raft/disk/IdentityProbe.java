package io.statehouse.raft.disk;

import io.statehouse.raft.Member;
import org.jspecify.annotations.Nullable;

/** Asks another member for its identity. */
@FunctionalInterface
interface IdentityProbe {
    /** Returns the response, or null on timeout: the peer may be down, starting, or handing its port to Ratis. */
    IdentityText.@Nullable Response query(Member peer);
}
