package io.statehouse.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.LogPosition;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.Stamp;
import io.statehouse.statemachine.storage.Cursor;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Table;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transaction ids that belong to a namespace, beside those of before, which are one within the whole store. */
class OwnedIdsTest {
    private static final long RETENTION = Limits.DEFAULT.txnIdRetention().toMillis();
    private static final long START = 1_800_000_000_000L;
    private static final String ID = "t1";

    /** Of a client whose clock is right at the start. */
    private static final String TIMED_ID = "01a3185c-5000-7abc-8def-0123456789ab";

    private final TreeStore store = new TreeStore();
    private final StateMachine state = StateMachine.open(store, Limits.DEFAULT);
    private long index;

    @BeforeEach
    void startAsTheReleaseBefore() {
        execute(START, new RaiseFeatureLevel(FeatureLevel.OWNED_IDS - 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, TIMED_ID})
    void theSameIdInAnotherNamespaceIsAnother(String id) {
        execute(START, put(id, "theirs", "1").under(new TxnId(id, "theirs")));
        execute(START, new ResolveTransaction(new TxnId(id, "others")));

        assertThat(execute(START, put(id, "ours", "2").under(new TxnId(id, "ours"))))
                .isEqualTo(new Reply.Committed(new CommitTs(2), START, List.of(1L), false));
        assertThat(execute(START, put(id, "others", "3").under(new TxnId(id, "others"))))
                .isEqualTo(new Reply.Aborted());
        assertThat(state.fate(new TxnId(id, "nobodys"))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, TIMED_ID})
    void aRetryUnderWayAtAnUpgradeIsAnsweredAsBefore(String id) {
        execute(START, put(id, "ours", "1"));
        execute(START, new ResolveTransaction(new TxnId("aborted")));
        execute(START, new RaiseFeatureLevel(FeatureLevel.OWNED_IDS));

        Reply first = new Reply.Committed(new CommitTs(1), START, List.of(1L), true);
        assertThat(execute(START + 5, put(id, "ours", "1").under(new TxnId(id, "ours"))))
                .isEqualTo(first);
        assertThat(execute(START + 5, new ResolveTransaction(new TxnId(id, "ours"))))
                .isEqualTo(first);
        assertThat(execute(START + 5, put(id, "ours", "2").under(new TxnId(id, "ours"))))
                .isEqualTo(new Reply.IdReused());
        assertThat(execute(START + 9 * RETENTION, put("aborted", "ours", "1").under(new TxnId("aborted", "ours"))))
                .isEqualTo(new Reply.Aborted());
        assertThat(state.view().at()).isEqualTo(new CommitTs(1));
    }

    @Test
    void aCommitOfBeforeIsNotSeenFromAnotherNamespace() {
        execute(START, put(ID, "theirs", "1"));
        execute(START, new RaiseFeatureLevel(FeatureLevel.OWNED_IDS));

        assertThat(state.fate(new TxnId(ID, "ours"))).isNull();
        assertThat(execute(START, put(ID, "ours", "1").under(new TxnId(ID, "ours"))))
                .isEqualTo(new Reply.Committed(new CommitTs(2), START, List.of(1L), false));
    }

    @Test
    void whoSpeaksForTheWholeStoreFindsAndEndsWhatAnyNamespaceHas() {
        execute(START, new ResolveTransaction(new TxnId(ID, "a")));
        execute(START, put(ID, "ours", "1").under(new TxnId(ID, "ours")));

        assertThat(execute(START, new ResolveTransaction(new TxnId(ID)))).isInstanceOf(Reply.Committed.class);
        assertThat(execute(START, new ResolveTransaction(new TxnId("t2")))).isEqualTo(new Reply.Aborted());
        assertThat(execute(START, put("t2", "ours", "1").under(new TxnId("t2", "ours"))))
                .isEqualTo(new Reply.Aborted());
    }

    @Test
    void whatOneNamespaceHasAbortedIsStillAbortedInTheOthersByWhoSpeaksForAll() {
        execute(START, new ResolveTransaction(new TxnId(ID, "theirs")));

        assertThat(execute(START, new ResolveTransaction(new TxnId(ID)))).isEqualTo(new Reply.Aborted());
        assertThat(execute(START, put(ID, "ours", "1").under(new TxnId(ID, "ours"))))
                .isEqualTo(new Reply.Aborted());
    }

    @Test
    void aRetryAfterTokensWereSwitchedOffIsAnsweredAsBefore() {
        execute(START, put(ID, "ours", "1").under(new TxnId(ID, "ours")));

        assertThat(execute(START, put(ID, "ours", "1")))
                .isEqualTo(new Reply.Committed(new CommitTs(1), START, List.of(1L), true));
    }

    @Test
    void aReplyIsForgottenAndItsCommitStillKnownToItsOwnerAlone() {
        execute(START, put(TIMED_ID, "theirs", "1").under(new TxnId(TIMED_ID, "theirs")));
        execute(START, put(TIMED_ID, "ours", "1").under(new TxnId(TIMED_ID, "ours")));
        long later = START + RETENTION + 1;
        for (int id = 0; id < 3; id++) {
            execute(later, put("other" + id, "ours", "1").under(new TxnId("other" + id, "ours")));
        }

        assertThat(rowsOfLedger()).isEqualTo(3);
        assertThat(execute(later, put(TIMED_ID, "theirs", "1").under(new TxnId(TIMED_ID, "theirs"))))
                .isEqualTo(new Reply.Committed(new CommitTs(1), START, List.of(1L), true));
        assertThat(execute(later, new ResolveTransaction(new TxnId(TIMED_ID, "nobodys"))))
                .isEqualTo(new Reply.Aborted());
    }

    @Test
    void anOwnerIsLoggedAndNeedsItsFeatureLevel() {
        var owned = new ResolveTransaction(new TxnId(ID, "ours"));
        var batch = new LoggedBatch(new Stamp(START, new byte[16]), 1, 1, List.of(owned));

        assertThat(LogCodec.decode(ByteBuffer.wrap(LogCodec.encode(batch))).commands())
                .containsExactly(owned);
        assertThat(owned.neededLevel()).isEqualTo(FeatureLevel.OWNED_IDS);
        assertThat(new ResolveTransaction(new TxnId(ID)).neededLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    /** The operation that names the owner may make no event: the commit still says whose it is. */
    @Test
    void aCommitWhoseFirstOperationWasSkippedIsKnownToItsOwnerWhenItsReplyIsForgotten() {
        execute(START, new RaiseFeatureLevel(FeatureLevel.LATEST));
        execute(START, put("before", "ours", "1"));
        JsonBytes one = JsonBytes.ofTrusted("1".getBytes(StandardCharsets.UTF_8));
        var skipping = new CommitTransaction(
                new TxnId(TIMED_ID, "ours"),
                List.of(
                        new KeyOperation.PutIfAbsent(
                                new Agent("ours", "ada").key("task"), one, new Lifetime.Unbounded()),
                        new KeyOperation.Put(new Agent("theirs", "ada").key("task"), one)),
                List.of(),
                List.of(),
                CommitOrigin.NONE);
        assertThat(execute(START, skipping)).isInstanceOf(Reply.Committed.class);
        long later = START + RETENTION + 1;
        for (int id = 0; id < 3; id++) {
            execute(later, put("other" + id, "ours", "1").under(new TxnId("other" + id, "ours")));
        }

        assertThat(rowsOfLedger()).isEqualTo(3);
        assertThat(execute(later, skipping)).isInstanceOf(Reply.IdExpired.class);
        assertThat(execute(later, new ResolveTransaction(new TxnId(TIMED_ID, "ours"))))
                .isInstanceOf(Reply.Committed.class);
    }

    /** One that was logged before ids had owners is found by whoever made it, under the owner that it has now. */
    @Test
    void whatOnlyReadsBelongsToTheNamespaceThatItReads() {
        execute(START, reading(ID, "ours", 0));
        execute(START, new RaiseFeatureLevel(FeatureLevel.OWNED_IDS));
        assertThat(execute(START, owned(reading(ID, "ours", 0))))
                .isEqualTo(new Reply.Committed(new CommitTs(1), START, List.of(), true));

        execute(START, owned(reading("t2", "theirs", 0)));
        execute(START, new ResolveTransaction(new TxnId("t3", CommitTransaction.readOnlyOwner("theirs"))));

        assertThat(execute(START, owned(reading("t2", "ours", 1)))).isInstanceOf(Reply.Committed.class);
        assertThat(execute(START, owned(reading("t3", "ours", 0)))).isInstanceOf(Reply.Committed.class);
        assertThat(execute(START, reading("t3", "ours", 0)))
                .as("tokens were switched off")
                .isEqualTo(new Reply.Committed(new CommitTs(4), START, List.of(), true));
    }

    /** Who made it may be a mere reader there, who must not use up what writers have. */
    @Test
    void whatOnlyReadsANamespaceUsesUpNoIdOfItsWriters() {
        execute(START, owned(reading(ID, "ours", 0)));

        assertThat(execute(START, owned(put(ID, "ours", "1")))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void whoReadsAllNamespacesFindsAndEndsWhatOnlyReads() {
        TxnId everywhere = new TxnId(ID, CommitTransaction.ANY_READ_ONLY_OWNER);
        execute(START, new ResolveTransaction(new TxnId(ID, CommitTransaction.readOnlyOwner("a"))));
        execute(START, owned(reading(ID, "ours", 0)));
        assertThat(execute(START, new ResolveTransaction(everywhere))).isInstanceOf(Reply.Committed.class);

        execute(START, new ResolveTransaction(new TxnId("t2", CommitTransaction.readOnlyOwner("a"))));
        assertThat(execute(START, new ResolveTransaction(new TxnId("t2", everywhere.owner()))))
                .isEqualTo(new Reply.Aborted());
        assertThat(execute(START, owned(reading("t2", "ours", 0)))).isEqualTo(new Reply.Aborted());
        assertThat(execute(START, owned(put("t2", "ours", "1")))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void theReplyToWhatOnlyReadIsForgottenInTime() {
        execute(START, new RaiseFeatureLevel(FeatureLevel.OWNED_IDS));
        execute(START, owned(reading(ID, "ours", 0)));
        long later = START + RETENTION + 1;
        for (int id = 0; id < 3; id++) {
            execute(later, owned(reading("other" + id, "ours", 0)));
        }

        assertThat(rowsOfLedger()).isEqualTo(3);
    }

    private static CommitTransaction owned(CommitTransaction transaction) {
        return transaction.under(transaction.txnId().ownedBy(transaction.defaultOwner()));
    }

    private static CommitTransaction reading(String id, String namespace, long version) {
        return new CommitTransaction(
                new TxnId(id),
                List.of(),
                List.of(),
                List.of(new RecordedRead(new Agent(namespace, "ada").key("task"), version)),
                CommitOrigin.NONE);
    }

    private int rowsOfLedger() {
        int rows = 0;
        try (Cursor cursor = store.ascending(Table.LEDGER, KeyRange.all())) {
            while (cursor.advance()) {
                rows++;
            }
        }
        return rows;
    }

    private Reply execute(long wallMillis, Command command) {
        LoggedBatch batch = new LoggedBatch(new Stamp(wallMillis, new byte[16]), 1, index, List.of(command));
        return state.execute(new LogPosition(1, index++), batch).getFirst();
    }

    private static CommitTransaction put(String id, String namespace, String value) {
        return new CommitTransaction(
                new TxnId(id),
                List.of(new KeyOperation.Put(
                        new Agent(namespace, "ada").key("task"),
                        JsonBytes.ofTrusted(value.getBytes(StandardCharsets.UTF_8)))),
                List.of(),
                List.of(),
                CommitOrigin.NONE);
    }
}
