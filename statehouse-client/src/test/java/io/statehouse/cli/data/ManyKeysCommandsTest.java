package io.statehouse.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DeletedKey;
import io.statehouse.proto.v1.ListAgentsResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TransactionOperation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What commands over many keys ask for, and what they leave out. */
class ManyKeysCommandsTest {
    @Test
    void agentsKeptByTheSystemAreListedWhenAskedForAndForPrograms() {
        List<Boolean> areLeftOut = new ArrayList<>();
        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getListAgentsMethod(), request -> {
                    areLeftOut.add(request.getWithoutKept());
                    return ListAgentsResponse.newBuilder()
                            .addAgentIds("@leases")
                            .addAgentIds("ada")
                            .build();
                })
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("agents").out()).contains("  - ada\nTotal: 1").doesNotContain("@leases");
            assertThat(shell.run("agents", "--all").out()).contains("  - @leases\n  - ada\nTotal: 2");
            assertThat(shell.run("agents", "--json").out()).contains("\"agents\":[\"@leases\",\"ada\"],\"total\":2");
        }
        assertThat(areLeftOut).as("there may be many, which a node passes over").containsExactly(true, false, false);
    }

    @Test
    void aDeleteOfManyKeysIsOneOperationAndSaysHowManyWent() {
        List<CommitRequest> asked = new ArrayList<>();
        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getCommitMethod(), request -> {
                    asked.add(request);
                    return CommitResponse.newBuilder()
                            .setCommitTs(7)
                            .addVersions(0)
                            .addDeleted(DeletedKey.newBuilder()
                                    .setAgentId("ada")
                                    .setKey("t/1")
                                    .setVersion(2))
                            .build();
                })
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("delete", "ada", "--prefix", "t/").out())
                    .isEqualTo("✓ Committed at 7 (deleted 1 key)\n");
            assertThat(shell.run("delete", "ada", "--all", "--json").out())
                    .contains("\"deleted\":[{\"agent_id\":\"ada\",\"key\":\"t/1\",\"version\":2}]");
        }
        assertThat(asked)
                .extracting(request -> request.getTransaction().getOperations(0))
                .allMatch(TransactionOperation::hasDeletePrefix)
                .extracting(TransactionOperation::getKey)
                .containsExactly("t/", "");
    }
}
