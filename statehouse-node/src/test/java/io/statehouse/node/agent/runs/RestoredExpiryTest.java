package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ResumeDeletionRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore undoes an idle time that was too short. */
@Tag("cluster")
class RestoredExpiryTest extends RestoreFixture {
    @Test
    void conversationsStayUntilDeletionIsResumed() {
        start("s", "r").release("completed");
        String point = sync();
        connectAsOperator("HistoryService/SetRetention", "'policy':{'idleMs':1}");
        await().atMost(TIMEOUT).until(() -> !exists());

        restoreBackup("--to-commit-ts", point);
        assertThat(printed).contains("suspended until statehousectl retention resume");

        restoreArchive();

        assertThat(exists()).isTrue();
        assertThat(query("HistoryService/GetRetention", "'options':{}").flag("suspended"))
                .isTrue();
        assertThat(call("runs.attention", "{}").object("restore").flag("is_deletion_suspended"))
                .isTrue();
        var _ = ClusterServiceGrpc.newBlockingStub(admin())
                .resumeDeletion(
                        ResumeDeletionRequest.newBuilder().setTxnId("resume").build());
        await().atMost(TIMEOUT).until(() -> !exists());
    }

    private boolean exists() {
        return !attempt("events.read", "{'id':'s'}").contains("not found");
    }
}
