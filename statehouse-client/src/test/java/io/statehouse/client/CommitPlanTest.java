package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

/** Transactions that a cluster below feature level 10 accepts are planned without its features. */
class CommitPlanTest {
    private static final int KEY_BYTES = 3;

    @Test
    void exactlyFourMebibytesIsAnOrdinaryCommit() {
        Transaction.Builder full = Transaction.newBuilder();
        for (int count = 0; count < 512; count++) {
            full.addOperations(operation().setJson(value(8192 - KEY_BYTES)));
        }

        assertThat(CommitPlan.of(full.build())).isEqualTo(new CommitPlan(false, new BitSet()));
        assertThat(CommitPlan.of(full.addOperations(operation().setJson(value(1)))
                                .build())
                        .isBulk())
                .isTrue();
    }

    @Test
    void putsAreUploadedBeforeListItems() {
        Transaction.Builder mixed = Transaction.newBuilder();
        for (int count = 0; count < 3; count++) {
            mixed.addOperations(operation().setAppend(value(1_000_000)));
            mixed.addOperations(operation().setJson(value(500_000)));
        }

        assertThat(CommitPlan.of(mixed.build()).large().stream()).containsExactly(1);
    }

    private static TransactionOperation.Builder operation() {
        return TransactionOperation.newBuilder()
                .setNamespace("n")
                .setAgentId("a")
                .setKey("k");
    }

    private static ByteString value(int bytes) {
        return ByteString.copyFromUtf8("1".repeat(bytes));
    }
}
