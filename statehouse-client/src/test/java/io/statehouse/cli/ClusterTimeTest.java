package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.transfer.ExportLines;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Operation;
import io.statehouse.client.Origin;
import io.statehouse.client.StateKey;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.CreateTokenResponse;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.ListTokensResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What expires does so by the clocks of the cluster, however wrong the clock of statehousectl's machine is. */
@Timeout(60)
class ClusterTimeTest {
    /** What this machine's clock is wrong by. */
    private static final Duration WRONG = Duration.ofDays(2);

    private final Instant clusterTime = Instant.now().minus(WRONG);

    /** More than a test may take on a busy machine, and much less than {@link #WRONG}. */
    private static final Duration BUSY = Duration.ofMinutes(5);

    @Test
    void aTokenLivesFromTheTimeOfTheClusterOn() {
        var made = new AtomicReference<>(CreateTokenRequest.getDefaultInstance());
        try (var server = new ScriptedServer()
                .answer(
                        AccessServiceGrpc.getListTokensMethod(),
                        request -> ListTokensResponse.newBuilder()
                                .setLogTimeMs(clusterTime.toEpochMilli())
                                .build())
                .answer(AccessServiceGrpc.getCreateTokenMethod(), request -> {
                    made.set(request);
                    return CreateTokenResponse.getDefaultInstance();
                })
                .start()) {
            var run = CommandShell.on(server.address())
                    .run("token", "create", "ci", "--grant", "reader:default", "--expires-in", "12h");

            assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
            assertThat(Instant.ofEpochMilli(made.get().getExpiresTimeMs()))
                    .isEqualTo(Instant.ofEpochMilli(clusterTime.toEpochMilli()).plus(Duration.ofHours(12)));
        }
    }

    @Test
    void whatIsLeftOfATimeToLiveIsCountedFromTheTimeOfTheCluster() {
        var committed = new AtomicReference<>(CommitRequest.getDefaultInstance());
        try (var server = new ScriptedServer()
                .answer(
                        CallerServiceGrpc.getGetCallerMethod(),
                        request -> GetCallerResponse.newBuilder()
                                .setLogTimeMs(clusterTime.toEpochMilli())
                                .build())
                .answer(HistoryServiceGrpc.getExplainMethod(), ClusterTimeTest::unknown)
                .answer(StatehouseServiceGrpc.getCommitMethod(), request -> {
                    committed.set(request);
                    return CommitResponse.newBuilder().setCommitTs(1).build();
                })
                .start()) {
            String export = exported(clusterTime.plus(Duration.ofHours(1)));

            var run = CommandShell.on(server.address()).runWith(export, "import", "-");

            assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
            long left = committed.get().getTransaction().getOperations(0).getTtlMs();
            assertThat(Duration.ofMillis(left))
                    .isBetween(
                            Duration.ofHours(1).minus(BUSY), Duration.ofHours(1).plusMillis(1));
        }
    }

    private static ExplainResponse unknown(Object request) {
        throw ScriptedServer.error(
                io.grpc.Status.Code.NOT_FOUND, io.statehouse.proto.v1.ErrorCode.TXN_NOT_FOUND, "not known", Map.of());
    }

    /** One value that ends at an instant. */
    private String exported(Instant end) {
        var lines = new ExportLines();
        var operation = new Operation(new StateKey("default", "ada", "k"), Json.of(1), 1, false, end, false);
        var event = new Event(
                "t", 1, clusterTime, "default", "", List.of(operation), new Origin("", "", Map.of()), List.of());
        return String.join(
                "\n", lines.header("c", "default", 1, clusterTime), lines.commit(List.of(event)), lines.end());
    }
}
