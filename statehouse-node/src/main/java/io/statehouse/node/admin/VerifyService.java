package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitLog;
import io.statehouse.node.service.StateService;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.proof.Verification;
import java.util.concurrent.atomic.AtomicInteger;

/** Verifies this node's store against its journal while the node is running. */
public final class VerifyService {
    /** A verification reads the whole store and pins a snapshot of it on disk. */
    private static final int CONCURRENT_MAX = 2;

    /** Operations or versions per step; few enough not to block a shared thread. */
    private static final int ROWS_PER_STEP = 512;

    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final AtomicInteger running = new AtomicInteger();
    private final LimitLog limit = new LimitLog("verificationsMax");

    public VerifyService(StateService.Node node) {
        this.log = node.log();
        this.policy = node.policy();
    }

    /** Starts verifying from the given commit up to the latest one. The caller must close the result. */
    public Run begin(CallContext caller, CommitTs from) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        int count = running.incrementAndGet();
        try {
            if (count > CONCURRENT_MAX) {
                limit.reached(caller.authority().account(), CONCURRENT_MAX, count, 1);
                throw Refusals.overloaded("verificationsMax", CONCURRENT_MAX, count);
            }
            return log.query(machine -> {
                CommitTs latest = machine.view().at();
                if (from.isAfter(latest)) {
                    throw Refusals.future(from, latest);
                }
                return new Run(machine.verify(from));
            });
        } catch (RuntimeException e) {
            running.decrementAndGet();
            throw e;
        }
    }

    /** A verification in progress. Not thread-safe. */
    public final class Run implements AutoCloseable {
        private final Verification verification;
        private boolean isClosed;

        private Run(Verification verification) {
            this.verification = verification;
        }

        /** Verifies a bounded number of rows. The verification is finished when the result has a verdict. */
        public Verification.Progress step() {
            try {
                // Run as a log query, which keeps the store open until the step ends.
                return log.query(ignored -> verification.next(ROWS_PER_STEP));
            } catch (IllegalStateException e) {
                // A snapshot was installed or the node is stopping, so the store under verification is gone.
                throw Refusals.notReady("the store was replaced while it was verified");
            }
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                running.decrementAndGet();
                verification.close();
            }
        }
    }
}
