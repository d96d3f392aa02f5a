package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.SetHorizon;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HollowRetryTest extends HorizonSession {
    @Test
    void retryOfAHollowCommitIsNeverAppliedAgain() {
        List<String> ids = List.of(id(-400 * DAY), id(0), id(1) + "#1", id(2) + "/take", id(3) + "@n1", id(DAY / 2));
        List<CommitTs> commits = ids.stream().map(this::commit).toList();
        pass(3);
        assertThat(commits).allMatch(this::isHollow);
        // Neither a retry under the base of a derived id nor turning the horizon off may help.
        commands.execute(new SetHorizon(new TxnId("off"), 0));
        long before = version(CLOCK);

        for (String id : ids) {
            assertThat(send(id)).as(id).isInstanceOf(Reply.IdExpired.class);
            assertThat(send(id.substring(0, 36))).isInstanceOf(Reply.IdExpired.class);
            assertThat(commands.execute(new ResolveTransaction(new TxnId(id)))).isInstanceOf(Reply.IdExpired.class);
        }
        assertThat(version(CLOCK)).isEqualTo(before);
        assertThat(send(id(-DAY))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void commitFromAClockFarAheadStaysAndAnswersItsRetry() {
        String id = id(30 * DAY);
        Reply.Committed first = (Reply.Committed) send(id);
        pass(3);

        assertThat(send(id)).isEqualTo(first.again());
    }

    @Test
    void resetOfLogTimeNeitherRevivesOldIdsNorRefusesNewOnes() {
        String early = id(0);
        commit(early);
        commands.now += 365 * DAY;
        String ahead = id(0);
        commit(ahead);
        pass(3);
        commands.now = CoreCommands.START + 1_000;
        commands.execute(new ResetLogTime());

        assertThat(send(early)).isInstanceOf(Reply.IdExpired.class);
        assertThat(send(ahead)).isInstanceOf(Reply.IdExpired.class);
        CommitTs later = commit(id(0));
        pass(3);
        assertThat(isHollow(later)).isTrue();
        ErasureSession.assertConsistent(session.store);
    }

    @Test
    void idWithoutATimeIsRecognizedForADayAsWithoutAHorizon() {
        Reply.Committed first = (Reply.Committed) send("order-17");
        pass(0);
        assertThat(send("order-17")).isEqualTo(first.again());
        pass(3);

        assertThat(isHollow(first.commitTs())).isTrue();
        assertThat(commit("order-17")).isGreaterThan(first.commitTs());
    }

    @Test
    void horizonWaitsForABacklogOfRepliesToBeSwept() {
        for (int index = 0; index < 2_500; index++) {
            session.put(new Agent("other", "a").key("k"), "v");
        }
        CommitTs at = commit("swept-last");
        pass(3);

        assertThat(isHollow(at)).isTrue();
        assertThat(ErasureSession.tablesWith(session.store, "swept-last")).isEmpty();
    }

    private String id(long aheadMillis) {
        return new UUID((commands.now + aheadMillis) << 16 | 0x7000, Long.MIN_VALUE).toString();
    }

    private CommitTs commit(String id) {
        return ((Reply.Committed) send(id)).commitTs();
    }

    private Reply send(String id) {
        return commands.execute(
                CoreCommands.transaction(id, 1, index -> new KeyOperation.Put(CLOCK, CoreCommands.json("v"))));
    }
}
