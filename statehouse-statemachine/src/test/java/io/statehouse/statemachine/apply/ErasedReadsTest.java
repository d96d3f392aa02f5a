package io.statehouse.statemachine.apply;

import static io.statehouse.statemachine.apply.CoreCommands.json;
import static io.statehouse.statemachine.apply.ErasureSession.ADA;
import static io.statehouse.statemachine.apply.ErasureSession.BOB;
import static io.statehouse.statemachine.apply.ErasureSession.NAMESPACE;
import static io.statehouse.statemachine.apply.ErasureSession.assertConsistent;
import static io.statehouse.statemachine.apply.ErasureSession.copy;
import static io.statehouse.statemachine.apply.ErasureSession.tablesWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commits that only read a key whose name is erased, in the running store and in restored backups. */
class ErasedReadsTest {
    private static final Key SECRET = new Agent(NAMESPACE, "users").key("secret-name");
    private static final Key INVOICE = new Agent("billing", "ledger").key("invoice");
    private static final CommitOrigin CLERK =
            new CommitOrigin("clerk", "trace", List.of(new CommitOrigin.Label("ticket", "T-42")));

    private static CommitTs read(ErasureSession session, Key written, Key... keys) {
        List<RecordedRead> reads =
                Stream.of(keys).map(key -> new RecordedRead(key, 0)).toList();
        return session.commit(CLERK, reads, new KeyOperation.Put(written, json("kept")));
    }

    private static StateMachine restore(TreeStore backup, ErasureSession session) {
        StateMachine restored = StateMachine.open(backup, Limits.DEFAULT);
        int _ = OfflineErasure.apply(restored, session.state.erasures().list(0, 10));
        assertConsistent(backup);
        return restored;
    }

    private static CommittedTransaction commit(StateMachine state, CommitTs at) {
        return state.journal().record(at).commit();
    }

    @Test
    void readerKeepsItsOriginUnlessItHasNothingButReadsOfTheNamespace() {
        var session = new ErasureSession();
        CommitTs elsewhere = read(session, INVOICE, SECRET);
        CommitTs beside = read(session, BOB.key("note"), SECRET);
        CommitTs readOnly = session.commit(CLERK, List.of(new RecordedRead(SECRET, 0)));
        CommitTs readsBoth = session.commit(CLERK, List.of(new RecordedRead(SECRET, 0), new RecordedRead(INVOICE, 1)));

        session.erase(true, ErasureTarget.agent("users"));

        assertThat(tablesWith(session.store, "secret")).isEmpty();
        assertThat(List.of(elsewhere, beside, readsBoth))
                .allSatisfy(at -> assertThat(commit(session.state, at).origin()).isEqualTo(CLERK));
        assertThat(commit(session.state, readOnly).origin()).isEqualTo(CommitOrigin.NONE);
    }

    /** Members of the previous release apply such an erasure too, and must get the same commits. */
    @Test
    void erasureAtLevel11KeepsItsRulesInALaterRestore() {
        var session = new ErasureSession(FeatureLevel.ERASURE);
        session.put(SECRET, "value");
        CommitTs at = read(session, INVOICE, SECRET);
        TreeStore backup = copy(session.store);

        session.erase(true, ErasureTarget.agent("users"));

        StateMachine restored = restore(backup, session);
        assertThat(restored.featureLevel()).isEqualTo(FeatureLevel.ERASURE);
        assertThat(List.of(session.state, restored))
                .allSatisfy(state -> assertThat(commit(state, at).origin()).isEqualTo(CommitOrigin.NONE));
    }

    static List<ErasureTarget> targets() {
        return List.of(
                ErasureTarget.key("users", "secret-name"),
                ErasureTarget.list("users", "secret-name"),
                ErasureTarget.prefix("users", "secret-"),
                ErasureTarget.agent("users"),
                ErasureTarget.namespace());
    }

    @ParameterizedTest
    @MethodSource("targets")
    void restoreErasesANameThatTheBackupHasOnlyInAReadSet(ErasureTarget target) {
        for (boolean isWrittenLater : List.of(true, false)) {
            var session = new ErasureSession(FeatureLevel.ERASURE);
            CommitTs at = read(session, INVOICE, INVOICE, SECRET);
            TreeStore backup = copy(session.store);
            session.commands.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
            if (isWrittenLater) {
                session.put(SECRET, "value");
            }
            session.erase(true, target);

            CommittedTransaction reader = commit(restore(backup, session), at);

            assertThat(tablesWith(backup, "secret")).isEmpty();
            assertThat(reader.readSet()).containsExactly(new RecordedRead(INVOICE, 0));
            assertThat(reader.origin()).isEqualTo(CLERK);
        }
    }

    @Test
    void restoreFindsAReadWhosePositionAnEarlierErasureChanged() {
        var session = new ErasureSession();
        Key kept = ADA.key("kept");
        CommitTs at = read(session, INVOICE, ADA.key("secret-first"), kept, SECRET);
        TreeStore before = copy(session.store);
        session.erase(true, ErasureTarget.key("ada", "secret-first"));
        TreeStore between = copy(session.store);
        session.erase(true, ErasureTarget.key("users", "secret-name"));

        for (TreeStore backup : List.of(before, between)) {
            assertThat(commit(restore(backup, session), at).readSet()).containsExactly(new RecordedRead(kept, 0));
            assertThat(tablesWith(backup, "secret")).isEmpty();
        }
    }

    @Test
    void restoreDoesNotEraseTheWrongKeyAfterALevel11ErasureShiftedTheReads() {
        var session = new ErasureSession(FeatureLevel.ERASURE);
        Key kept = ADA.key("kept");
        session.put(kept, "kept");
        read(session, INVOICE, ADA.key("first"), kept, SECRET);
        TreeStore backup = copy(session.store);
        session.erase(true, ErasureTarget.key("ada", "first"));
        session.commands.execute(new RaiseFeatureLevel(FeatureLevel.LATEST));
        session.erase(true, ErasureTarget.key("users", "secret-name"));

        assertThat(restore(backup, session).view().find(kept)).isNotNull();
    }

    @Test
    void listTakesReadsOfItsItemsAndLeavesCommitsThatReadSimilarNames() {
        var session = new ErasureSession();
        session.commit(CommitOrigin.NONE, List.of(), new KeyOperation.Append(SECRET, json("secret-item")));
        read(session, INVOICE, KeyOperation.Append.item(SECRET, 7));
        Key similar = SECRET.agent().key("secret-name/0x");
        CommitTs untouched = read(session, INVOICE, similar);

        session.erase(true, ErasureTarget.list("users", "secret-name"));

        assertThat(tablesWith(session.store, "secret-item")).isEmpty();
        assertThat(tablesWith(session.store, "secret-name/00")).isEmpty();
        assertThat(session.state.journal().record(untouched).isRewritten()).isFalse();
    }
}
