package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A value that a timeline inherited gets a delete event on that timeline when it expires. */
class InheritedExpiryTest {
    private static final long TTL_MILLIS = 60_000;
    private static final Key OFFER = new Agent("lab", "ada").key("offer");

    private final TreeStore store = new TreeStore();
    private StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private long nowMillis = 1_800_000_000_000L;
    private long entries;

    @Test
    void expiresOnEveryDescendantThatStillSeesTheValue() {
        execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        put(OFFER, TTL_MILLIS);
        TimelineId child = fork(TimelineId.MAIN, state.view().at());
        TimelineId grandchild = fork(child, state.view().at());
        put(OFFER, 0);
        put(on(child), 0);

        passDeadline();

        assertThat(expired()).containsExactly(on(grandchild));
    }

    @Test
    void expiresOnAForkOfThePastMadeAfterTheDeadline() {
        execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        put(OFFER, TTL_MILLIS);
        CommitTs then = state.view().at();
        passDeadline();

        TimelineId past = fork(TimelineId.MAIN, then);
        settle();

        assertThat(expired()).containsExactly(OFFER, on(past));
    }

    @Test
    void olderTimelinesGetTheirEventsWhenTheLevelRises() {
        execute(new RaiseFeatureLevel(FeatureLevel.TIMELINES));
        put(OFFER, TTL_MILLIS);
        TimelineId child = fork(TimelineId.MAIN, state.view().at());
        TimelineId grandchild = fork(child, state.view().at());
        passDeadline();
        assertThat(expired()).containsExactly(OFFER);

        execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        settle();

        assertThat(expired()).containsExactly(OFFER, on(child), on(grandchild));
    }

    @Test
    void expiresAgainAfterARewindBetweenTheParentsEventAndTheTimelines() {
        execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        put(OFFER, TTL_MILLIS);
        TimelineId child = fork(TimelineId.MAIN, state.view().at());
        CommitTs parentsExpiry = state.view().at().next();
        passDeadline();

        Rewind.run(store, parentsExpiry);
        state = StateMachine.open(store, Limits.DEFAULT);
        assertThat(expired()).containsExactly(OFFER);
        settle();

        assertThat(expired()).containsExactly(OFFER, on(child));
    }

    private void passDeadline() {
        nowMillis += TTL_MILLIS;
        settle();
    }

    /** Logs the ticks that a leader would. */
    private void settle() {
        while (state.isRetentionDue(nowMillis) || state.nextDeadlineMillis() <= nowMillis) {
            execute(state.isRetentionDue(nowMillis) ? new RetainDue() : new ExpireDue());
        }
    }

    private List<Key> expired() {
        return LongStream.rangeClosed(1, state.view().at().value())
                .mapToObj(commit -> Objects.requireNonNull(state.journal().find(new CommitTs(commit))))
                .map(CommittedTransaction::events)
                .flatMap(List::stream)
                .filter(event -> event instanceof KeyEvent.EntryDeleted deleted && deleted.isExpiry())
                .map(KeyEvent::key)
                .toList();
    }

    private static Key on(TimelineId timeline) {
        return new Agent(timeline, "lab", "ada").key("offer");
    }

    private void put(Key key, long ttlMillis) {
        var put = new KeyOperation.Put(key, CoreCommands.json("1"), ttlMillis);
        execute(new CommitTransaction(id(), List.of(put), List.of(), List.of(), CommitOrigin.NONE));
    }

    private TimelineId fork(TimelineId parent, CommitTs at) {
        var from = new CreateTimeline.Fork(parent, at);
        var made = (Reply.Committed)
                execute(new CreateTimeline(id(), "lab", "t" + entries, from, 0, false, CommitOrigin.NONE));
        return new TimelineId(made.versions().getFirst().intValue());
    }

    private TxnId id() {
        return new TxnId("id-" + entries);
    }

    private Reply execute(Command command) {
        entries++;
        var batch = new LoggedBatch(new Stamp(nowMillis, new byte[16]), 1, entries, List.of(command));
        return state.execute(new LogPosition(1, entries), batch).getFirst();
    }
}
