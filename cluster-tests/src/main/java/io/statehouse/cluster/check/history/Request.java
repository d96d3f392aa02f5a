package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A request as recorded in a history. */
public sealed interface Request {

    /** Returns the id of the transaction that this request would commit, or null. */
    default @Nullable TxnId commits() {
        return switch (this) {
            case Commit commit -> commit.txnId();
            case Append append -> append.txnId();
            case CommitStaged staged -> staged.txnId();
            case Question question -> null;
            case Resolve resolve -> null;
            case Begin begin -> null;
            case Stage stage -> null;
            case Abort abort -> null;
            // Its commit may have an id derived from its own.
            case Execute execute -> null;
            case Query query -> null;
        };
    }

    /** Returns the id that can be resolved to learn this request's outcome, or null. */
    default @Nullable TxnId resolvable() {
        return this instanceof Execute execute && execute.isAboutTimeline() ? execute.txnId() : commits();
    }

    /** Returns whether a successful response acknowledges a commit. */
    default boolean isCommit() {
        return resolvable() != null || (this instanceof Execute execute && Execute.COMMIT.contains(execute.method()));
    }

    /** Returns the exception for an operation that no workload uses. */
    static IllegalArgumentException unknown(KeyOperation operation) {
        return new IllegalArgumentException("no workload asks for " + operation);
    }

    /** A one-shot commit. All attempts with one id count as one call. */
    record Commit(TxnId txnId, List<KeyOperation> operations, List<CommitCondition> conditions) implements Request {
        public Commit {
            operations = List.copyOf(operations);
            conditions = List.copyOf(conditions);
        }
    }

    /** A read-only request. */
    sealed interface Question extends Request {
        RequestedPoint at();

        /** Returns the same request at another point in time. */
        Question at(RequestedPoint other);
    }

    /** Reads one key. */
    record Read(Key key, RequestedPoint at) implements Question {
        @Override
        public Read at(RequestedPoint other) {
            return new Read(key, other);
        }
    }

    /** Reads all of an agent's keys with the prefix from one snapshot. */
    record Scan(Agent agent, String prefix, RequestedPoint at) implements Question {
        @Override
        public Scan at(RequestedPoint other) {
            return new Scan(agent, prefix, other);
        }
    }

    /** A transaction over lists, from its first read to the end of its commit. */
    record Append(TxnId txnId, List<Step> steps) implements Request {
        public Append {
            steps = List.copyOf(steps);
        }
    }

    /** Requests the outcome of a transaction, and aborts it if it has none. */
    record Resolve(TxnId txnId) implements Request {}

    /** Opens a staged transaction. */
    record Begin() implements Request {}

    /** Adds an operation to a staged transaction. */
    record Stage(TxnId txnId, KeyOperation operation) implements Request {}

    /** Commits a staged transaction. */
    record CommitStaged(TxnId txnId) implements Request {}

    /** Aborts a staged transaction. */
    record Abort(TxnId txnId) implements Request {}

    /** Calls a method of the agent layer, or a timeline method named in the same way. {@code params} is an object. */
    record Execute(TxnId txnId, String method, JsonBytes params) implements Request {
        /** Methods whose response reports a commit instead of a read. */
        private static final Set<String> COMMIT = Set.of(
                "events.append",
                "lease.release",
                "tools.finish",
                "approval.decide",
                "budget.reserve",
                "budget.settle",
                "budget.release");

        /** Returns whether it creates, changes, merges or deletes a timeline, in one commit with exactly this id. */
        public boolean isAboutTimeline() {
            return method.startsWith("timeline.");
        }
    }

    /** Calls a read-only method. */
    record Query(String method, JsonBytes params) implements Request {}
}
