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

/** What was asked. */
public sealed interface Request {

    /** The transaction that this request would commit; null when it commits none. */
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
            // What it commits may bear an id that is derived from its own.
            case Execute execute -> null;
            case Query query -> null;
        };
    }

    /** The id whose outcome tells what became of this request; null when there is none. */
    default @Nullable TxnId resolvable() {
        return this instanceof Execute execute && execute.isAboutTimeline() ? execute.txnId() : commits();
    }

    /** Whether its answer acknowledges a commit. */
    default boolean isCommit() {
        return resolvable() != null || (this instanceof Execute execute && Execute.COMMIT.contains(execute.method()));
    }

    /** What is said where an operation is met that no workload asks for. */
    static IllegalArgumentException unknown(KeyOperation operation) {
        return new IllegalArgumentException("no workload asks for " + operation);
    }

    /** A one-shot commit; all tries under one id are one call. */
    record Commit(TxnId txnId, List<KeyOperation> operations, List<CommitCondition> conditions) implements Request {
        public Commit {
            operations = List.copyOf(operations);
            conditions = List.copyOf(conditions);
        }
    }

    /** Asks for a state and changes nothing. */
    sealed interface Question extends Request {
        RequestedPoint at();

        /** The same about another state. */
        Question at(RequestedPoint other);
    }

    /** Reads one key. */
    record Read(Key key, RequestedPoint at) implements Question {
        @Override
        public Read at(RequestedPoint other) {
            return new Read(key, other);
        }
    }

    /** Reads every key of an agent that begins with the prefix, whole and at one point. */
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

    /** Asks for the outcome of a transaction, and aborts it if it has none. */
    record Resolve(TxnId txnId) implements Request {}

    /** Opens a staged transaction. */
    record Begin() implements Request {}

    /** Adds an operation to a staged transaction. */
    record Stage(TxnId txnId, KeyOperation operation) implements Request {}

    /** Commits a staged transaction. */
    record CommitStaged(TxnId txnId) implements Request {}

    /** Gives a staged transaction up. */
    record Abort(TxnId txnId) implements Request {}

    /** Calls a method of the agent layer, or one of timelines, which is named in the same way; {@code params} is an object. */
    record Execute(TxnId txnId, String method, JsonBytes params) implements Request {
        /** Those that are answered with what they committed, and not with what they found. */
        private static final Set<String> COMMIT = Set.of(
                "events.append",
                "lease.release",
                "tools.finish",
                "approval.decide",
                "budget.reserve",
                "budget.settle",
                "budget.release");

        /** Whether it makes, changes, merges or deletes a timeline: by one commit, under this very id. */
        public boolean isAboutTimeline() {
            return method.startsWith("timeline.");
        }
    }

    /** Asks such a method that changes nothing. */
    record Query(String method, JsonBytes params) implements Request {}
}
