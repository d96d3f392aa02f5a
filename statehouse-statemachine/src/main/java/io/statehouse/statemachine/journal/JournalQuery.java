package io.statehouse.statemachine.journal;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.event.CommittedTransaction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scope, range and direction of a journal read.
 *
 * @param from first commit_ts, inclusive
 * @param to last commit_ts, inclusive
 */
public record JournalQuery(Scope scope, CommitTs from, CommitTs to, boolean isReverse) {

    /** A filter on commits. Each commit is reduced to its events in scope, and is omitted if it has none. */
    public sealed interface Scope {
        /** Returns the part of a commit that is in scope, or null if there is none. */
        default @Nullable CommittedTransaction cut(CommittedTransaction commit) {
            return switch (this) {
                case Whole whole -> whole.holds(commit) ? commit : cut(commit, Whole::isOnMain, Whole::isOnMain);
                case OfNamespace scope -> cut(commit, scope::holds, scope::holds);
                // Keep reads from the whole namespace, because they explain the agent's decision.
                case OfAgent scope -> cut(commit, scope.agent()::equals, scope.namespace()::holds);
            };
        }

        private static @Nullable CommittedTransaction cut(
                CommittedTransaction commit, Predicate<Agent> written, Predicate<Agent> read) {
            CommittedTransaction part = new CommittedTransaction(
                    commit.commitTs(),
                    commit.wallMillis(),
                    commit.txnId(),
                    commit.events().stream()
                            .filter(event -> written.test(event.key().agent()))
                            .toList(),
                    commit.readSet().stream()
                            .filter(record -> read.test(record.key().agent()))
                            .toList(),
                    commit.origin());
            return part.events().isEmpty() ? null : part;
        }

        /**
         * All commits, including empty ones.
         *
         * @param isOnMain whether to omit writes on other timelines
         */
        record Whole(boolean isOnMain) implements Scope {
            /** Creates the scope that includes all timelines. */
            public Whole() {
                this(false);
            }

            private boolean holds(CommittedTransaction commit) {
                return !isOnMain
                        || (commit.events().stream()
                                        .allMatch(event -> isOnMain(event.key().agent()))
                                && commit.readSet().stream()
                                        .allMatch(read -> isOnMain(read.key().agent())));
            }

            private static boolean isOnMain(Agent agent) {
                return agent.timeline().equals(TimelineId.MAIN);
            }
        }

        /** One namespace. It has its own index, so the cost depends on its history, not on the whole store's. */
        record OfNamespace(TimelineId timeline, String namespace) implements Scope {
            boolean holds(Agent agent) {
                return agent.timeline().equals(timeline) && agent.namespace().equals(namespace);
            }
        }

        /** One agent. It has its own index, so the cost depends on its history, not on the whole store's. */
        record OfAgent(Agent agent) implements Scope {
            OfNamespace namespace() {
                return new OfNamespace(agent.timeline(), agent.namespace());
            }
        }
    }
}
