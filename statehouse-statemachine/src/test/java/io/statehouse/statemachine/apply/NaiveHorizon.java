package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Learns from a store what its horizon has removed, checks that the rules allow it, and removes the same from the model. */
final class NaiveHorizon {
    private final NaiveState model;
    private final Map<Key, StoredEntry> dropped = new HashMap<>();
    private final Map<Agent, CommitTs> lastDeletions = new HashMap<>();
    long ageMillis;

    NaiveHorizon(NaiveState model) {
        this.model = model;
    }

    static boolean isHollow(CommittedTransaction commit) {
        return commit.txnId().value().isEmpty();
    }

    /** Follows a store that has just applied the same tick. */
    void follow(StateMachine state) {
        model.histories.forEach((key, history) -> {
            StoredEntry last = history.getLast();
            if (key.equals(onMain(key)) && !isDropped(key, last) && state.view().isErased(key, last.version())) {
                assertThat(last.isTombstone()).as("dropped %s", key).isTrue();
                assertBeyondHorizon(key, last.commitTs(), state);
                dropped.put(key, last);
                lastDeletions.merge(key.agent(), last.commitTs(), (one, other) -> one.isAfter(other) ? one : other);
            }
        });
        model.commits.replaceAll(commit ->
                !isHollow(commit) && state.journal().record(commit.commitTs()).isHollow()
                        ? hollow(commit, state)
                        : commit);
    }

    /** Returns a version as readers and conditions see it. */
    StoredEntry shown(Key key, StoredEntry entry) {
        return isDropped(key, entry)
                ? new StoredEntry(null, entry.version(), lastDeletion(key.agent()), 0, new TxnId(""))
                : entry;
    }

    CommitTs lastDeletion(Agent agent) {
        return lastDeletions.getOrDefault(new Agent(agent.namespace(), agent.id()), CommitTs.ZERO);
    }

    private CommittedTransaction hollow(CommittedTransaction commit, StateMachine state) {
        assertThat(commit.events()).isNotEmpty().allSatisfy(event -> {
            assertThat(event.key()).isEqualTo(onMain(event.key()));
            assertThat(state.view().isErased(event.key(), event.version())).isTrue();
            assertBeyondHorizon(event.key(), commit.commitTs(), state);
        });
        return new CommittedTransaction(
                commit.commitTs(), commit.wallMillis(), new TxnId(""), List.of(), List.of(), CommitOrigin.NONE);
    }

    private void assertBeyondHorizon(Key key, CommitTs at, StateMachine state) {
        String namespace = key.agent().namespace();
        assertThat(ageMillis).isPositive();
        assertThat(model.commits.get((int) at.value() - 1).wallMillis())
                .isLessThanOrEqualTo(state.logWallMillis() - ageMillis);
        assertThat(state.retention(TimelineId.MAIN, namespace).floor()).isGreaterThan(at);
        assertThat(state.timelines(namespace))
                .allMatch(living ->
                        state.retention(living.timeline(), namespace).floor().isAfter(at));
    }

    private boolean isDropped(Key key, StoredEntry entry) {
        return entry.equals(dropped.get(onMain(key)));
    }

    private static Key onMain(Key key) {
        return new Agent(key.agent().namespace(), key.agent().id()).key(key.name());
    }
}
