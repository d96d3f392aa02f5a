package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;

/**
 * The end of the lease of an abandoned run's worker.
 *
 * <p>A working cluster deletes an expired key within a second. A later delete shows that the cluster was down, so the worker
 * could not renew. It then gets one more lease period. All nodes derive this from the log alone.
 *
 * @param noticedMillis the log time at which the run became abandoned; 0 if unknown
 * @param isInGrace whether the worker still has time to return after an outage
 */
record LapsedLease(long noticedMillis, boolean isInGrace) {
    private static final long OUTAGE_MILLIS_MIN = 2_000;

    static LapsedLease of(Keyspace call, StateView view, StoredRun run) {
        List<StoredEntry> versions =
                view.versions(StoredRun.leaseKey(call, run.worker()), Long.MAX_VALUE, 2, Long.MAX_VALUE);
        if (versions.isEmpty() || !run.isOn(call)) {
            return new LapsedLease(0, false);
        }
        boolean isDeleted = versions.getFirst().isTombstone();
        StoredEntry renewed = isDeleted ? versions.getLast() : versions.getFirst();
        long noticed = isDeleted ? versions.getFirst().wallMillis() : view.wallMillis();
        long expired = renewed.expiresMillis();
        boolean wasOutage = expired != 0 && noticed - expired > OUTAGE_MILLIS_MIN;
        return new LapsedLease(noticed, wasOutage && call.nowMillis(view) < noticed + expired - renewed.wallMillis());
    }
}
