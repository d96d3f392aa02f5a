package io.statehouse.raft;

import io.statehouse.statemachine.state.ErasureReceipt;
import java.util.Optional;

/** The earliest finished erasure whose receipt is still open, and how long ago it finished. Both are 0 if there is none. */
public record UncleanErasure(long number, long ageMillis) {
    public static final UncleanErasure NONE = new UncleanErasure(0, 0);

    public static UncleanErasure of(ReplicatedLog log) {
        Optional<ErasureReceipt> open =
                log.query(state -> Optional.ofNullable(state.cleanups().oldestOpen()));
        return open.map(erasure -> new UncleanErasure(
                        erasure.number(),
                        Math.max(0, log.logTime().millis() - erasure.finished().wallMillis())))
                .orElse(NONE);
    }
}
