package io.statehouse.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.proto.v1.GetTransactionResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TransactionStatus;
import org.junit.jupiter.api.Test;

class TxnCommandTest {
    @Test
    void anIdUnderWhichSomethingWasAdministeredSaysWhat() {
        try (var server = new ScriptedServer()
                .answer(
                        StatehouseServiceGrpc.getGetTransactionMethod(),
                        request -> GetTransactionResponse.newBuilder()
                                .setStatus(TransactionStatus.TRANSACTION_STATUS_COMMITTED)
                                .setChanged("tokens")
                                .build())
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("txn", "status", "0193-1").out())
                    .isEqualTo("Transaction: 0193-1\nStatus: COMMITTED\nChanged: tokens\n");
            assertThat(shell.run("txn", "status", "0193-1", "--json").out())
                    .isEqualTo("{\"txn_id\":\"0193-1\",\"status\":\"COMMITTED\",\"changed\":\"tokens\"}\n");
        }
    }
}
