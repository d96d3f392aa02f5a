package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.proto.v1.AbortRequest;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DeletePrefix;
import io.statehouse.proto.v1.DownstreamRead;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.GetTransactionResponse;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.Point;
import io.statehouse.proto.v1.ReadRecord;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.RetentionPolicy;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc.StatehouseServiceBlockingStub;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.proto.v1.WriteRequest;
import io.statehouse.statemachine.Grant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Two teams with a namespace each, on one node: neither ends nor learns what the other does. */
class TeamsTest {
    private static SecuredNode node;
    private static String root;
    private static String ours;
    private static String theirs;

    private final String id = UUID.randomUUID().toString();

    @BeforeAll
    static void start() {
        node = new SecuredNode();
        root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        ours = node.token(root, "ours", AccessRole.ACCESS_ROLE_OPERATOR, "ours");
        theirs = node.token(root, "theirs", AccessRole.ACCESS_ROLE_WRITER, "theirs");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void anIdThatAnotherTeamHasUsedIsNotUsedUp() {
        CommitResponse first = commit(theirs, put("theirs", "1"));

        CommitResponse own = commit(ours, put("ours", "1"));

        assertThat(own.getCommitTs()).isGreaterThan(first.getCommitTs());
        assertThat(own.getReplayed()).isFalse();
        assertThat(commit(ours, put("ours", "1")).getCommitTs()).isEqualTo(own.getCommitTs());
        assertThat(commit(theirs, put("theirs", "1")).getCommitTs()).isEqualTo(first.getCommitTs());
    }

    @Test
    void anIdThatAnotherTeamHasAbortedCanStillBeCommitted() {
        assertThat(resolve(theirs)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_ABORTED);

        assertThat(commit(ours, put("ours", "1")).getReplayed()).isFalse();
        ends(Status.Code.FAILED_PRECONDITION, () -> commit(theirs, put("theirs", "1")));
    }

    @Test
    void whatBecameOfAnIdIsToldToItsOwnersAndToWhoSeesAll() {
        commit(ours, put("ours", "1"));

        assertThat(fate(ours).getStatus()).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
        assertThat(fate(root).getStatus()).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
        assertThat(fate(theirs)).isEqualTo(GetTransactionResponse.getDefaultInstance());
        assertThat(resolve(root)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
    }

    @Test
    void whatAnAdminOfAllAbortsIsAbortedForAll() {
        assertThat(resolve(root)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_ABORTED);

        ends(Status.Code.FAILED_PRECONDITION, () -> commit(ours, put("ours", "1")));
    }

    @Test
    void aTransactionOverSeveralNamespacesBelongsToThatOfItsFirstOperation() {
        Transaction both = put("ours", "1").toBuilder()
                .addAllOperations(put("theirs", "1").getOperationsList())
                .build();
        commit(theirs, put("theirs", "2"));
        resolve(theirs);

        CommitResponse done = commit(root, both);

        assertThat(done.getReplayed()).isFalse();
        assertThat(commit(root, both).getCommitTs()).isEqualTo(done.getCommitTs());
        assertThat(fate(ours).getCommitTs()).isEqualTo(done.getCommitTs());
    }

    @Test
    void whatOneTeamStagesNoOtherOneAddsToAbortsOrSees() {
        String staged = calls(ours)
                .beginTransaction(BeginTransactionRequest.getDefaultInstance())
                .getTxnId();
        var write = WriteRequest.newBuilder().setTxnId(staged).setAgentId("ada").setKey("staged");

        ends(
                Status.Code.NOT_FOUND,
                () -> calls(theirs).write(write.setNamespace("theirs").build()));
        var _ = calls(theirs).abort(AbortRequest.newBuilder().setTxnId(staged).build());
        assertThat(fate(theirs, staged).getStatus()).isEqualTo(TransactionStatus.TRANSACTION_STATUS_UNKNOWN);
        ends(
                Status.Code.NOT_FOUND,
                () -> calls(theirs)
                        .commit(CommitRequest.newBuilder().setTxnId(staged).build()));

        String neighbour = node.token(root, "neighbour", AccessRole.ACCESS_ROLE_WRITER, "ours");
        ends(
                Status.Code.NOT_FOUND,
                () -> calls(neighbour)
                        .commit(CommitRequest.newBuilder().setTxnId(staged).build()));

        assertThat(fate(ours, staged).getStatus()).isEqualTo(TransactionStatus.TRANSACTION_STATUS_STAGED);
        var written = calls(ours).write(write.setNamespace("ours").build());
        assertThat(written).isNotNull();
        assertThat(calls(ours)
                        .commit(CommitRequest.newBuilder().setTxnId(staged).build())
                        .getCommitTs())
                .isPositive();
    }

    @Test
    void whatWasAdministeredIsSaidToBeDone() {
        var _ = HistoryServiceGrpc.newBlockingStub(node.as(ours))
                .setRetention(SetRetentionRequest.newBuilder()
                        .setNamespace("ours")
                        .setPolicy(RetentionPolicy.newBuilder().setMaxCommits(1_000_000))
                        .setTxnId(id)
                        .build());

        assertThat(fate(ours))
                .isEqualTo(GetTransactionResponse.newBuilder()
                        .setStatus(TransactionStatus.TRANSACTION_STATUS_COMMITTED)
                        .setChanged("retention or quota")
                        .build());
        assertThat(fate(theirs)).isEqualTo(GetTransactionResponse.getDefaultInstance());
    }

    @Test
    void anExplanationLeavesOutWhatIsElsewhere() {
        commit(theirs, put("theirs", "1"));
        Transaction mixed = put("ours", "1").toBuilder()
                .addReadSet(read("ours"))
                .addReadSet(read("theirs"))
                .build();
        long version = commit(root, mixed).getVersions(0);
        ReadRecord own = read("ours").toBuilder().setVersion(version).build();
        String foreign = UUID.randomUUID().toString();
        String later = UUID.randomUUID().toString();
        commit(root, foreign, put("theirs", "2").toBuilder().addReadSet(own).build());
        commit(root, later, put("ours", "2").toBuilder().addReadSet(own).build());

        ExplainResponse toUs = explain(ours);
        ExplainResponse toRoot = explain(root);

        assertThat(toUs.toString()).doesNotContain("theirs", foreign);
        assertThat(toUs.getEvent().getTxnId()).isEqualTo(id);
        assertThat(toUs.getReadsList())
                .extracting(read -> read.getRef().getNamespace())
                .containsExactly("ours");
        assertThat(toUs.getDownstreamList())
                .extracting(DownstreamRead::getTxnId)
                .containsExactly(later);
        assertThat(toRoot.getReadsList()).hasSize(2);
        assertThat(toRoot.getDownstreamList())
                .extracting(DownstreamRead::getTxnId)
                .containsExactly(foreign, later);
        String reader = node.token(root, "stranger", AccessRole.ACCESS_ROLE_READER, "elsewhere");
        ends(Status.Code.NOT_FOUND, () -> explain(reader));
    }

    @Test
    void aReadOfManyPlacesIsForReadersOfAllOfThem() {
        var own = GetStateRequest.newBuilder()
                .setNamespace("ours")
                .setAgentId("ada")
                .setKey("k");
        var foreign = own.clone().setNamespace("theirs");
        var list = ScanPrefixRequest.newBuilder().setNamespace("theirs").setAgentId("ada");
        var request = GetStatesRequest.newBuilder().addGets(own);

        assertThat(calls(ours).getStates(request.build()).getGetsCount()).isEqualTo(1);
        ends(
                Status.Code.PERMISSION_DENIED,
                () -> calls(ours).getStates(request.clone().addGets(foreign).build()));
        ends(
                Status.Code.PERMISSION_DENIED,
                () -> calls(ours).getStates(request.clone().addScans(list).build()));
    }

    @Test
    void aTransactionThatChangedNothingIsFoundAgain() {
        Transaction onlyRead = Transaction.newBuilder().addReadSet(read("ours")).build();
        long committed = commit(ours, onlyRead).getCommitTs();

        assertThat(fate(ours).getCommitTs()).isEqualTo(committed);
        assertThat(resolve(ours)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
    }

    /** One of another team may read what they write, and so commit on the condition of it. */
    @Test
    void whoMayOnlyReadFindsWhatHeCommittedAndUsesUpNoIdOfWriters() {
        for (String readable : List.of("theirs", Grant.EVERYWHERE)) {
            String txnId = UUID.randomUUID().toString();
            String guest = node.token(
                    root,
                    "guest-" + txnId,
                    List.of(
                            SecuredNode.grant(AccessRole.ACCESS_ROLE_WRITER, "ours"),
                            SecuredNode.grant(AccessRole.ACCESS_ROLE_READER, readable)));
            Transaction look =
                    Transaction.newBuilder().addReadSet(read("theirs")).build();
            long committed = commit(guest, txnId, look).getCommitTs();

            assertThat(resolve(guest, txnId)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
            assertThat(fate(guest, txnId).getCommitTs()).isEqualTo(committed);
            assertThat(commit(theirs, txnId, put("theirs", "1")).getCommitTs()).isGreaterThan(committed);
        }
    }

    /** A commit of one team is found by its id, whoever else has asked for the end of that id. */
    @Test
    void nobodyElseEndsTheIdOfATransactionThatOnlyReads() {
        Transaction onlyRead = Transaction.newBuilder().addReadSet(read("ours")).build();
        assertThat(resolve(theirs)).isEqualTo(TransactionStatus.TRANSACTION_STATUS_ABORTED);

        assertThat(commit(ours, onlyRead).getCommitTs()).isPositive();
    }

    @Test
    void whatWasDeletedElsewhereIsToldToReadersOfItAlone() {
        commit(theirs, UUID.randomUUID().toString(), put("theirs", "1"));
        Transaction both = put("ours", "1").toBuilder()
                .addOperations(TransactionOperation.newBuilder()
                        .setNamespace("theirs")
                        .setAgentId("ada")
                        .setDeletePrefix(DeletePrefix.getDefaultInstance()))
                .build();
        commit(root, both);

        assertThat(fate(root).getDeletedList()).hasSize(1);
        assertThat(fate(ours).getStatus()).isEqualTo(TransactionStatus.TRANSACTION_STATUS_COMMITTED);
        assertThat(fate(ours).getDeletedList()).isEmpty();
        assertThat(calls(ours)
                        .resolveTransaction(ResolveTransactionRequest.newBuilder()
                                .setTxnId(id)
                                .build())
                        .getDeletedList())
                .isEmpty();
    }

    @Test
    void aRevertThatFoundNothingToPutBackChangesNothingWhenItIsRepeated() {
        long first =
                commit(ours, UUID.randomUUID().toString(), put("ours", "1")).getCommitTs();
        RevertRequest request = RevertRequest.newBuilder()
                .setTxnId(id)
                .setNamespace("ours")
                .setAgentId("ada")
                .setKey("k")
                .setTo(Point.newBuilder().setCommitTs(first))
                .build();
        var history = HistoryServiceGrpc.newBlockingStub(node.as(ours));
        long reverted = history.revert(request).getCommitTs();
        long later =
                commit(ours, UUID.randomUUID().toString(), put("ours", "3")).getCommitTs();

        assertThat(history.revert(request).getCommitTs()).isEqualTo(reverted);
        assertThat(commit(ours, UUID.randomUUID().toString(), put("ours", "4")).getCommitTs())
                .isEqualTo(later + 1);
    }

    private ExplainResponse explain(String token) {
        return HistoryServiceGrpc.newBlockingStub(node.as(token))
                .explain(ExplainRequest.newBuilder()
                        .setTxnId(id)
                        .setDownstream(true)
                        .build());
    }

    private GetTransactionResponse fate(String token) {
        return fate(token, id);
    }

    private static GetTransactionResponse fate(String token, String txnId) {
        return calls(token)
                .getTransaction(
                        GetTransactionRequest.newBuilder().setTxnId(txnId).build());
    }

    private TransactionStatus resolve(String token) {
        return resolve(token, id);
    }

    private static TransactionStatus resolve(String token, String txnId) {
        return calls(token)
                .resolveTransaction(
                        ResolveTransactionRequest.newBuilder().setTxnId(txnId).build())
                .getStatus();
    }

    private CommitResponse commit(String token, Transaction transaction) {
        return commit(token, id, transaction);
    }

    private static CommitResponse commit(String token, String txnId, Transaction transaction) {
        return calls(token)
                .commit(CommitRequest.newBuilder()
                        .setTxnId(txnId)
                        .setTransaction(transaction)
                        .build());
    }

    private static StatehouseServiceBlockingStub calls(String token) {
        return StatehouseServiceGrpc.newBlockingStub(node.as(token));
    }

    private static Transaction put(String namespace, String json) {
        return Transaction.newBuilder()
                .addOperations(TransactionOperation.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k")
                        .setJson(ByteString.copyFromUtf8(json)))
                .build();
    }

    private static ReadRecord read(String namespace) {
        return ReadRecord.newBuilder()
                .setNamespace(namespace)
                .setAgentId("ada")
                .setKey("k")
                .setVersion(1)
                .build();
    }

    private static void ends(Status.Code code, Runnable call) {
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(call::run)
                .satisfies(failure -> assertThat(failure.getStatus().getCode()).isEqualTo(code));
    }
}
