package io.statehouse.node.expiry;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.apply.StateMachine;
import java.util.HashSet;
import java.util.Set;

/** Counts the conversations that an idle time would delete, by planning a sweep and committing none of it. Not thread-safe. */
public final class IdlePreview {
    private static final int STEPS_PER_QUERY = 256;

    private final NamespaceSweep sweep;

    /** The first key that each counted commit deletes. Several agents may lead to the same conversation. */
    private final Set<Key> counted = new HashSet<>();

    private long conversations;

    /** The count so far. It is partial until the whole namespace has been visited. */
    public record Count(long conversations, boolean isPartial) {}

    public IdlePreview(String namespace, long idleMillis, long nowMillis) {
        this.sweep = NamespaceSweep.forPreview(namespace);
        sweep.startIfDue(idleMillis, nowMillis);
    }

    /** Takes a bounded number of steps. */
    public Count advance(StateMachine machine) {
        for (int step = 0; step < STEPS_PER_QUERY && sweep.isRunning(); step++) {
            Removal removal = sweep.planOnce(machine);
            if (removal != null
                    && removal.conversations() > 0
                    && counted.add(removal.transaction().operations().getFirst().key())) {
                conversations += removal.conversations();
            }
        }
        return new Count(conversations, sweep.isRunning());
    }
}
