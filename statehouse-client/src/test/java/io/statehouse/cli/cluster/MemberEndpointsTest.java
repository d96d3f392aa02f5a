package io.statehouse.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.proto.v1.ClusterMember;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ExamineNodeResponse;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import io.statehouse.proto.v1.MemberRole;
import io.statehouse.proto.v1.TakeSnapshotResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members whose own addresses mean nothing where statehousectl runs, as those of containers do on their host. */
@Timeout(60)
@Tag("cluster")
class MemberEndpointsTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final List<ScriptedServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(ScriptedServer::close);
    }

    @Test
    void membersAreExaminedWhereTheCallerReachesThem() {
        var run = doctor(start("%s.invalid:50051", IDS));

        assertThat(run.out()).isEqualTo("✓ Nothing to do: 3 nodes examined\n");
        assertThat(run.code()).isEqualTo(CommandExit.OK);
    }

    /** As for the health check of a container whose node listens where the members say, and not at localhost. */
    @Test
    void aNodeIsFoundByTheVariablesThatItHas() {
        try (var node = SteppedClockNode.start()) {
            String members = "n1=n1:50061/127.0.0.1:1, n2 = n2:50061 / " + node.address();

            var variables = Map.of("STATEHOUSE_MEMBERS", members, "STATEHOUSE_NODE_ID", "n2");

            var run = new CommandShell(variables).run("get", "ada", "plan", "--json");

            assertThat(run.out()).as(run.err()).contains("\"exists\":false");
        }
    }

    /** As where the node has a certificate for its name alone. */
    @Test
    void aNodeThatIsNotReachedAtItsOwnAddressIsHealthyWhereTheMembersCallIt() {
        try (var node = SteppedClockNode.start()) {
            var variables = Map.of(
                    "STATEHOUSE_ADDR",
                    "127.0.0.1:1",
                    "STATEHOUSE_MEMBERS",
                    "n1=n1:50061/" + node.address(),
                    "STATEHOUSE_NODE_ID",
                    "n1");

            var run = new CommandShell(variables).run("health");

            assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
        }
    }

    @Test
    void anAddressThatStandsForAWholeMachineIsNotCalled() {
        var run = doctor(start("0.0.0.0:1", List.of("n1")));

        assertThat(run.out()).isEqualTo("✓ Nothing to do: 1 node examined\n");
    }

    @Test
    void aMemberThatCannotBeAskedFromHereIsNotCalledDead() {
        String known = start("%s.invalid:50051", IDS).split(",", -1)[0];

        var run = doctor(known);

        assertThat(run.code()).isEqualTo(CommandExit.WARNING);
        assertThat(run.out())
                .contains("WARNING n2 examined: cannot be contacted from here", "WARNING n3", "--address")
                .doesNotContain("CRITICAL", "replace", "reachable", "quorum");
    }

    @Test
    void aMemberThatIsDeadIsCountedByTheAddressOfTheCaller() {
        String all = start("%s.invalid:50051", IDS);
        servers.remove(2).close();

        var run = doctor(all);

        assertThat(run.code()).isEqualTo(CommandExit.CRITICAL);
        assertThat(run.out())
                .contains("CRITICAL " + all.split(",", -1)[2] + " reachable", "quorum: 2 of 3 members respond");
    }

    @Test
    void everyMemberTakesASnapshotWhereTheCallerReachesIt() {
        String all = start("%s.invalid:50051", IDS);

        var whole = shell(all).run("cluster", "snapshot");
        var part = shell(all.split(",", -1)[0]).run("cluster", "snapshot");

        assertThat(whole.out()).contains("n1 took", "n2 took", "n3 took");
        assertThat(whole.code()).isEqualTo(CommandExit.OK);
        assertThat(part.out()).contains("n1 took").hasLineCount(1);
        assertThat(part.err())
                .contains("n2 cannot be reached from here", "n3 cannot")
                .hasLineCount(2);
        assertThat(part.code()).isEqualTo(CommandExit.ERROR);
    }

    @Test
    void aMemberThatIsDownKeepsNoOtherFromTakingASnapshot() {
        var gone = new ScriptedServer().start();
        String[] all = start(gone.address(), IDS).split(",", -1);
        gone.close();

        var run = shell(all[0] + "," + all[2]).run("cluster", "snapshot");

        assertThat(run.out()).contains("n1 took", "n3 took").hasLineCount(2);
        assertThat(run.err()).startsWith("✗ n2: ").hasLineCount(1);
        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
    }

    private static CommandShell.Run doctor(String addresses) {
        return shell(addresses).run("doctor");
    }

    private static CommandShell shell(String addresses) {
        return new CommandShell(Map.of("STATEHOUSE_ADDRESS", addresses, "NO_COLOR", "1"));
    }

    /** Starts a server for each member; all of them tell {@code told} as the address of a member. */
    private String start(String told, List<String> ids) {
        var members = ids.stream()
                .map(id -> ClusterMember.newBuilder()
                        .setNodeId(id)
                        .setApiAddress(told.formatted(id))
                        .setRole(role(id))
                        .build())
                .toList();
        for (String id : ids) {
            var status = GetClusterStatusResponse.newBuilder()
                    .setNodeId(id)
                    .setRole(role(id))
                    .setLeaderId("n1")
                    .addAllMembers(members)
                    .build();
            servers.add(new ScriptedServer()
                    .answer(ClusterServiceGrpc.getGetClusterStatusMethod(), request -> status)
                    .answer(
                            ClusterServiceGrpc.getExamineNodeMethod(),
                            request -> ExamineNodeResponse.newBuilder()
                                    .setStatus(status)
                                    .setClockUnixMillis(System.currentTimeMillis())
                                    .build())
                    .answer(
                            ClusterServiceGrpc.getTakeSnapshotMethod(),
                            request -> TakeSnapshotResponse.newBuilder()
                                    .setNodeId(id)
                                    .build())
                    .start());
        }
        return String.join(",", servers.stream().map(ScriptedServer::address).toList());
    }

    private static MemberRole role(String id) {
        return id.equals("n1") ? MemberRole.MEMBER_ROLE_LEADER : MemberRole.MEMBER_ROLE_FOLLOWER;
    }
}
