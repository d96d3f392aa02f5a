package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.ErasureSession.ADA;
import static io.statehouse.statemachine.apply.ErasureSession.NAMESPACE;
import static io.statehouse.statemachine.apply.ErasureSession.assertConsistent;
import static io.statehouse.statemachine.apply.ErasureSession.tablesWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.codec.HollowCodec;
import io.statehouse.statemachine.codec.HorizonCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.rebuild.Rewind;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.storage.WriteUnit;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HorizonTest extends HorizonSession {
    @Test
    void deletedKeyLosesItsNameAndItsVersionsContinue() {
        commands.execute(new SetQuota(new TxnId("quota"), NAMESPACE, new Quota(0, 9, 0)));
        CommitTs put = session.commit(
                CommitOrigin.NONE,
                List.of(new RecordedRead(NOTE, 0)),
                new KeyOperation.Put(NOTE, CoreCommands.json("v")));
        CommitTs deleted = delete(NOTE);
        pass(1);
        assertThat(state.horizon().droppedNames()).isZero();
        pass(1);

        assertThat(List.of(put, deleted)).allMatch(this::isHollow);
        assertThat(tablesWith(session.store, NOTE.name())).isEmpty();
        assertThat(tablesWith(session.store, ADA.id())).isEmpty();
        assertThat(state.usage(NAMESPACE).agents()).isEqualTo(1);
        assertThat(List.of(
                        new CommitCondition.VersionEquals(NOTE, 0),
                        new CommitCondition.VersionEquals(NOTE, 1),
                        new CommitCondition.UnchangedSince(NOTE, put),
                        new CommitCondition.AgentUnchangedSince(ADA, put)))
                .allMatch(stale -> putIf(stale) instanceof Reply.Conflict);
        assertThat(putIf(new CommitCondition.VersionEquals(NOTE, 2))).isInstanceOf(Reply.Committed.class);
        assertThat(version(NOTE)).isEqualTo(3);
        assertConsistent(session.store);
    }

    @Test
    void commitsBehindTheMarkAreHollowedWhenTheyLoseTheirLastUse() {
        CommitTs created = session.put(NOTE, "one");
        CommitTs second = session.put(NOTE, "two");
        pass(3);
        assertThat(isHollow(second)).isFalse();
        delete(NOTE);
        pass(0);
        assertThat(isHollow(second)).isTrue();
        assertThat(isHollow(created)).isFalse();
        pass(3);
        assertThat(isHollow(created)).isTrue();
    }

    @Test
    void largeDeleteIsDroppedOverSeveralTicksAndLeavesTenBytesPerKey() {
        for (String prefix : List.of("a", "b", "c", "d", "e")) {
            commands.execute(CoreCommands.transaction(
                    prefix, 1_000, index -> new KeyOperation.Put(ADA.key(prefix + index), CoreCommands.json("v"))));
        }
        commands.write("all", new KeyOperation.DeletePrefix(ADA, ""));
        pass(1);
        commands.now += 2 * DAY;
        commands.executeTogether(Collections.nCopies(10, new RetainDue()));
        assertThat(state.horizon().droppedNames()).isBetween(1L, 4_000L);
        pass(3);

        assertThat(Arrays.stream(Table.values())
                        .flatMap(table -> session.store.all(table, KeyRange.all()).stream())
                        .mapToLong(row -> row.key().length + row.value().length)
                        .sum())
                .isLessThan(52_000);
        session.erase(true, ErasureTarget.key(ADA.id(), "a0"), ErasureTarget.key(ADA.id(), "e0"));
        assertThat(List.of("a0", "a1", "e0", "e1", "new"))
                .map(name -> version(ADA.key(name)))
                .containsExactly(0L, 2L, 0L, 2L, 0L);
        session.erase(true, ErasureTarget.agent(ADA.id()));
        assertThat(version(ADA.key("a1"))).isZero();
    }

    @Test
    void timelineHoldsTheHorizonBackAndInheritsDroppedVersions() {
        CommitTs put = session.put(NOTE, "v");
        delete(NOTE);
        TimelineId fork = commands.fork(NAMESPACE, TimelineId.MAIN, put);
        Key unseen = ADA.key("after-fork");
        session.put(unseen, "v");
        delete(unseen);
        session.put(CLOCK, "not inherited");
        pass(3);
        assertThat(state.horizon().droppedNames()).isZero();
        commands.execute(new DeleteTimeline(new TxnId("end"), NAMESPACE, fork, CommitOrigin.NONE));
        pass(0);
        assertThat(isHollow(put)).isTrue();

        Key inherited =
                new Agent(commands.fork(NAMESPACE, TimelineId.MAIN, null), NAMESPACE, ADA.id()).key(NOTE.name());
        session.put(inherited, "again");
        assertThat(version(inherited)).isEqualTo(3);
        assertConsistent(session.store);
    }

    @Test
    void retentionByCountIgnoresHollowCommits() {
        for (int index = 0; index < 20; index++) {
            session.put(CLOCK, "v");
        }
        pass(3);
        retain(new RetentionLimits(0, 2, 0));
        session.put(CLOCK, "v");
        CommitTs secondLast = session.put(CLOCK, "v");
        pass(0);

        assertThat(state.retention(TimelineId.MAIN, NAMESPACE).floor()).isEqualTo(secondLast);
    }

    @Test
    void chainVerifiesFromAnyHollowCommit() {
        Map<CommitTs, byte[]> chain = new HashMap<>();
        for (int index = 0; index < 1_030; index++) {
            chain.put(session.put(CLOCK, "v"), state.chainHash());
        }
        pass(3);

        assertThat(ErasureSession.verify(session.store).hollow()).isEqualTo(1_030);
        for (int commit : List.of(2, 1_023, 1_024, 1_031)) {
            CommitTs at = new CommitTs(commit);
            assertThat(state.journal().chainHash(at)).isEqualTo(chain.get(at));
            try (Verification verification = state.verify(at.next())) {
                assertThat(verification.next(10_000).verified())
                        .isEqualTo(state.view().at());
            }
        }
    }

    @Test
    void verifyFindsForgedHollowRowsAndRewindRefusesRealOnes() {
        CommitTs hollow = session.put(CLOCK, "v");
        pass(3);
        CommitTs recent = session.put(CLOCK, "v");
        CommitTs first = new CommitTs(1);
        byte[] forged = HollowCodec.encode(state.journal().record(first));

        assertThat(reasonWith(recent, HollowCodec.encode(state.journal().record(recent))))
                .contains("has not reached");
        assertThat(reasonWith(first, forged)).contains("more hollow commits");
        assertThat(reasonWith(hollow, forged)).contains("chain hash");
        assertThatThrownBy(() -> Rewind.run(ErasureSession.copy(session.store), hollow))
                .hasMessageContaining("beyond the horizon");
    }

    @Test
    void horizonThatIsOffOrRefusedStoresNothing() {
        ErasureSession other = new ErasureSession();
        other.commands.execute(new SetHorizon(new TxnId("off"), 0));

        assertThat(other.commands.execute(new SetHorizon(new TxnId("short"), 2 * DAY - 1)))
                .isInstanceOf(Reply.Invalid.class);
        assertThat(other.store.all(Table.META, HorizonCodec.all())).isEmpty();
        assertThat(new ErasureSession(FeatureLevel.HORIZON - 1)
                        .commands.execute(new SetHorizon(new TxnId("early"), 2 * DAY)))
                .isInstanceOf(Reply.Invalid.class);
    }

    private Reply putIf(CommitCondition condition) {
        return commands.execute(new CommitTransaction(
                new TxnId("if-" + state.applied()),
                List.of(new KeyOperation.Put(NOTE, CoreCommands.json("v"))),
                List.of(condition),
                List.of(),
                CommitOrigin.NONE));
    }

    private String reasonWith(CommitTs at, byte[] row) {
        TreeStore copy = ErasureSession.copy(session.store);
        try (WriteUnit unit = new WriteUnit(copy)) {
            unit.put(Table.JOURNAL, KeyCodec.ofNumber(at.value()), row);
            copy.write(unit);
        }
        return ErasureSession.verify(copy).reason();
    }
}
