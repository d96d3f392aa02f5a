package io.statehouse.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.proto.v1.ClusterMember;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.proto.v1.WatchResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LiveTailTest {
    private final List<String> addresses = new CopyOnWriteArrayList<>();

    @Test
    void aWatchThatWasToldOneNodeGoesOnAtAnother() {
        try (var first = node("n1", 1);
                var second = node("n2", 2)) {
            var run = new CommandShell(Map.of("STATEHOUSE_ADDRESS", first.address()))
                    .run("watch", "ada", "--from", "1", "--limit", "2", "--json");

            assertThat(second.address()).isNotEqualTo(first.address());
            assertThat(run.out()).as(run.err()).hasLineCount(2).contains("\"commit_ts\":1,", "\"commit_ts\":2,");
        }
    }

    /** A node that has so many commits, and ends each watch behind them. */
    private ScriptedServer node(String id, long commits) {
        var server = new ScriptedServer().answer(ClusterServiceGrpc.getGetClusterStatusMethod(), request -> status(id));
        server.<WatchRequest, WatchResponse>stream(
                WatchServiceGrpc.getWatchMethod(),
                request -> LongStream.rangeClosed(request.getStartTs(), commits)
                        .mapToObj(commitTs -> WatchResponse.newBuilder()
                                .setEvent(ReplayEvent.newBuilder()
                                        .setCommitTs(commitTs)
                                        .setAgentId("ada"))
                                .build())
                        .toList());
        addresses.add(server.start().address());
        return server;
    }

    private GetClusterStatusResponse status(String id) {
        List<ClusterMember> members = new ArrayList<>();
        for (String address : addresses) {
            members.add(ClusterMember.newBuilder()
                    .setNodeId("n" + (members.size() + 1))
                    .setApiAddress(address)
                    .build());
        }
        return GetClusterStatusResponse.newBuilder()
                .setClusterId("c")
                .setNodeId(id)
                .addAllMembers(members)
                .build();
    }
}
