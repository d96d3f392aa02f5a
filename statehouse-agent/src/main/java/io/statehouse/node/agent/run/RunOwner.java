package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;

/** One attempt, and the worker under whose lease it runs. */
record RunOwner(String worker, String invocation, long leaseMillis) {
    RunOwner {
        requirePositive(leaseMillis);
    }

    /** Returns the write that renews a worker's lease. */
    static KeyOperation lease(MethodCall call, String worker, long leaseMillis) {
        requirePositive(leaseMillis);
        return new KeyOperation.Put(
                StoredRun.leaseKey(call, worker), DocumentBuilder.empty().toJson(), leaseMillis);
    }

    private static void requirePositive(long leaseMillis) {
        if (leaseMillis == 0) {
            throw Refusals.invalid("lease_ms", "0; it must be at least 1");
        }
    }

    /** Renews the lease unless it outlasts the worker's next two heartbeats, which are a third of its length apart. */
    void ensureLease(SessionChange change) {
        StoredEntry lease = change.view().find(StoredRun.leaseKey(change.call(), worker));
        long leftMillis = lease == null || lease.isTombstone()
                ? 0
                : lease.expiresMillis() - change.call().nowMillis(change.view());
        if (3 * leftMillis < 2 * leaseMillis) {
            change.write(lease(change.call(), worker, leaseMillis));
        }
    }
}
