package io.statehouse.node.security;

import static io.statehouse.proto.v1.TransactionStatus.TRANSACTION_STATUS_ABORTED;
import static io.statehouse.proto.v1.TransactionStatus.TRANSACTION_STATUS_COMMITTED;
import static io.statehouse.proto.v1.TransactionStatus.TRANSACTION_STATUS_UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.statehouse.node.HandClock;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Status and resolve find a commit after the ledger has dropped its reply. */
class OldTransactionsTest {
    private static final HandClock CLOCK = new HandClock();

    private static ReplicatedLog log;
    private static SecuredNode node;
    private static String root;
    private static String shop;
    private static String stranger;
    private static CommitResponse order;

    @BeforeAll
    static void commitAndLetADayPass() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        log = SoloLog.open(new Member("n1", "127.0.0.1:1", "127.0.0.1:1"), state, CLOCK, new SplittableRandom(1));
        node = new SecuredNode(log);
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, "*");
        shop = node.token(root, "shop", AccessRole.ACCESS_ROLE_WRITER, "shop");
        stranger = node.token(root, "stranger", AccessRole.ACCESS_ROLE_WRITER, "elsewhere");
        order = commit("order-1");
        commit("order-2");
        commit("order-3");
        CLOCK.pass(Duration.ofHours(25));
        commit("tomorrow");
        assertThat(inLedger("order-1")).isEmpty();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void oldCommitIsReportedAsCommittedAndNotAborted() {
        for (String token : new String[] {shop, root}) {
            assertThat(status(token, "order-1")).isEqualTo(TRANSACTION_STATUS_COMMITTED);
            ResolveTransactionResponse resolved = resolve(token, "order-1");
            assertThat(resolved.getStatus()).isEqualTo(TRANSACTION_STATUS_COMMITTED);
            assertThat(resolved.getCommitTs()).isEqualTo(order.getCommitTs());
            assertThat(resolved.getWallTimeMs()).isEqualTo(order.getWallTimeMs());
            assertThat(resolved.getVersionsList()).isEqualTo(order.getVersionsList());
        }
        assertThat(inLedger("order-1")).isEmpty();
    }

    @Test
    void commitWinsOverAnAbortThatAnEarlierReleaseRecorded() {
        assertThat(log.propose(new ResolveTransaction(new TxnId("order-2").ownedBy("shop")))
                        .join())
                .isInstanceOf(Reply.Aborted.class);

        assertThat(status(shop, "order-2")).isEqualTo(TRANSACTION_STATUS_COMMITTED);
        assertThat(resolve(shop, "order-2").getStatus()).isEqualTo(TRANSACTION_STATUS_COMMITTED);
    }

    @Test
    void oldCommitOfAnotherNamespaceStaysHidden() {
        assertThat(status(stranger, "order-3")).isEqualTo(TRANSACTION_STATUS_UNKNOWN);
        assertThat(resolve(stranger, "order-3").getStatus()).isEqualTo(TRANSACTION_STATUS_ABORTED);
        assertThat(status(shop, "order-3")).isEqualTo(TRANSACTION_STATUS_COMMITTED);
    }

    private static Optional<Reply> inLedger(String id) {
        return log.query(machine -> Optional.ofNullable(machine.fate(new TxnId(id))));
    }

    private static CommitResponse commit(String id) {
        var item = TransactionOperation.newBuilder().setNamespace("shop").setAgentId("ada");
        return StatehouseServiceGrpc.newBlockingStub(node.as(shop))
                .commit(CommitRequest.newBuilder()
                        .setTxnId(id)
                        .setTransaction(Transaction.newBuilder()
                                .addOperations(item.clone().setKey("orders").setAppend(ByteString.copyFromUtf8("1")))
                                .addOperations(item.clone().setKey("last").setJson(ByteString.copyFromUtf8("1"))))
                        .build());
    }

    private static TransactionStatus status(String token, String id) {
        return StatehouseServiceGrpc.newBlockingStub(node.as(token))
                .getTransaction(GetTransactionRequest.newBuilder().setTxnId(id).build())
                .getStatus();
    }

    private static ResolveTransactionResponse resolve(String token, String id) {
        return StatehouseServiceGrpc.newBlockingStub(node.as(token))
                .resolveTransaction(
                        ResolveTransactionRequest.newBuilder().setTxnId(id).build());
    }
}
