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

/** Proves this node's own store against its journal, while the node goes on. */
public final class VerifyService {
    /** Each reads the whole store and keeps one moment of it on disk. */
    private static final int AT_ONCE_MAX = 2;

    /** Operations or versions per step: short enough for a thread that others wait for. */
    private static final int ROWS_PER_STEP = 512;

    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final AtomicInteger running = new AtomicInteger();
    private final LimitLog limit = new LimitLog("verificationsMax");

    public VerifyService(StateService.Node node) {
        this.log = node.log();
        this.policy = node.policy();
    }

    /** Begins to prove everything from a commit on, as of now. Close it. */
    public Run begin(CallContext caller, CommitTs from) {
        policy.require(caller, Role.OPERATOR, Grant.EVERYWHERE);
        int count = running.incrementAndGet();
        try {
            if (count > AT_ONCE_MAX) {
                limit.reached(caller.authority().account(), AT_ONCE_MAX, count, 1);
                throw Refusals.overloaded("verificationsMax", AT_ONCE_MAX, count);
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

    /** A proof on its way, for one thread at a time. */
    public final class Run implements AutoCloseable {
        private final Verification verification;
        private boolean isClosed;

        private Run(Verification verification) {
            this.verification = verification;
        }

        /** Goes on for a bounded number of rows; with a verdict in it there is nothing more to do. */
        public Verification.Progress step() {
            try {
                // Asked of the log, like any question: the store is not closed before it is answered.
                return log.query(ignored -> verification.next(ROWS_PER_STEP));
            } catch (IllegalStateException e) {
                // A snapshot was installed, or the node stops: what was being proved is no more.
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
