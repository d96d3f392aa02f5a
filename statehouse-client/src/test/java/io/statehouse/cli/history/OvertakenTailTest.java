package io.statehouse.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code tail -f} by a reader so slow that retention comes past it. */
@Timeout(60)
class OvertakenTailTest {
    private static final long FOLLOWED_FROM = 4;
    private static final long FLOOR = 40;

    private final AtomicInteger followed = new AtomicInteger();

    @Test
    void itShowsWhatCameBeforeAndEndsWithTheOldestPointThereIs() {
        try (var server = new ScriptedServer()
                .<WatchRequest, WatchResponse>stream(WatchServiceGrpc.getWatchMethod(), this::watch)
                        .start()) {
            var run = CommandShell.on(server.address()).run("tail", "ada", "-n", "0", "-f", "--json");

            assertThat(run.code()).isEqualTo(CommandExit.ERROR);
            assertThat(run.out().lines()).singleElement().asString().contains("\"commit_ts\":" + FOLLOWED_FROM);
            assertThat(run.err()).contains("COMPACTED", "since commit_ts " + FLOOR, "choose a later point");
        }
    }

    /** One commit, and then the connection is lost; by the time that the reader comes again, what follows is gone. */
    private List<WatchResponse> watch(WatchRequest request) {
        if (!request.hasStartTs()) {
            return List.of(
                    WatchResponse.newBuilder().setProgressTs(FOLLOWED_FROM - 1).build());
        }
        if (followed.getAndIncrement() > 0) {
            throw ScriptedServer.error(
                    Status.Code.OUT_OF_RANGE,
                    ErrorCode.COMPACTED,
                    "namespace default retains history since commit_ts " + FLOOR,
                    Map.of("oldest_commit_ts", Long.toString(FLOOR)));
        }
        var event = ReplayEvent.newBuilder().setTxnId("t").setAgentId("ada").setCommitTs(FOLLOWED_FROM);
        return List.of(WatchResponse.newBuilder().setEvent(event).build());
    }
}
