package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetQuotaRequest;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.NamespaceQuota;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.statemachine.Grant;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** By how much a quota was passed is told to those whose quota it is, also when they ask later, and to nobody else. */
class PassedQuotaTest {
    private final String id = UUID.randomUUID().toString();

    @Test
    void theFiguresAreForReadersOfTheNamespace() {
        try (var node = new SecuredNode()) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String writer = node.token(root, "writer", AccessRole.ACCESS_ROLE_WRITER, "ours");
            String reader = node.token(root, "reader", AccessRole.ACCESS_ROLE_READER, "ours");
            bound(node, root);

            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(() -> commit(node, writer, "ours"))
                    .withMessageContaining("namespace ours would have ");

            assertThat(refusal(node, writer).getDetailsMap())
                    .containsEntry("namespace", "ours")
                    .containsEntry("max", "9")
                    .containsKey("actual");
            assertThat(refusal(node, reader)).isEqualTo(refusal(node, writer));
            assertThat(refusal(node, root)).isEqualTo(refusal(node, writer));
        }
    }

    @Test
    void whoeverReadsOnlyTheOtherNamespaceOfTheTransactionIsToldNone() {
        try (var node = new SecuredNode()) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String other = node.token(root, "other", AccessRole.ACCESS_ROLE_READER, "theirs");
            bound(node, root);

            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(() -> commit(node, root, "theirs", "ours"));

            assertThat(refusal(node, other).getCode()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
            assertThat(refusal(node, other).toString()).doesNotContain("ours", "max");
        }
    }

    private static void bound(SecuredNode node, String root) {
        var quotas = QuotaServiceGrpc.newBlockingStub(node.as(root));
        var _ = quotas.setQuota(SetQuotaRequest.newBuilder()
                .setNamespace("ours")
                .setQuota(NamespaceQuota.newBuilder().setBytesMax(9))
                .setTxnId(UUID.randomUUID().toString())
                .build());
        var asked = GetQuotaRequest.newBuilder().setNamespace("ours").build();
        await().until(() -> quotas.getQuota(asked).getIsCounted());
    }

    private void commit(SecuredNode node, String token, String... namespaces) {
        var puts = Stream.of(namespaces)
                .map(namespace -> TransactionOperation.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId("ada")
                        .setKey("k")
                        .setJson(ByteString.copyFromUtf8("\"more than nine bytes\""))
                        .build())
                .toList();
        var _ = StatehouseServiceGrpc.newBlockingStub(node.as(token))
                .commit(CommitRequest.newBuilder()
                        .setTxnId(id)
                        .setTransaction(Transaction.newBuilder().addAllOperations(puts))
                        .build());
    }

    private StatehouseError refusal(SecuredNode node, String token) {
        return StatehouseServiceGrpc.newBlockingStub(node.as(token))
                .getTransaction(GetTransactionRequest.newBuilder().setTxnId(id).build())
                .getRefusal();
    }
}
