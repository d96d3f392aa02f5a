package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.ActivitySpan;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.ChangeMembersRequest;
import io.statehouse.proto.v1.ChangeMembersResponse;
import io.statehouse.proto.v1.ClusterMember;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetActivityRequest;
import io.statehouse.proto.v1.GetActivityResponse;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import io.statehouse.proto.v1.ListKeysResponse;
import io.statehouse.proto.v1.NewMember;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TokenInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that answer who is there or is not, who did something when, and who asks. */
@Tag("cluster")
class OverviewCommandsTest {
    @Test
    void activityAsksForATimeAndShowsEachSpan() {
        List<GetActivityRequest> asked = new ArrayList<>();
        var span = ActivitySpan.newBuilder()
                .setCommits(5_000)
                .setIsEstimate(true)
                .setFirstCommitTs(7)
                .setFirstTimeMs(1_000)
                .setLastCommitTs(9_000)
                .setLastTimeMs(61_000);
        try (var server = new ScriptedServer()
                .answer(ActivityServiceGrpc.getGetActivityMethod(), request -> {
                    asked.add(request);
                    return GetActivityResponse.newBuilder().addSpans(span).build();
                })
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("activity", "ada", "--from", "7", "--spans", "4")
                            .out())
                    .isEqualTo("""
                            FROM                  TO                    COMMITS  COMMIT TS
                            1970-01-01T00:00:01Z  1970-01-01T00:01:01Z  ~5000    7 to 9000
                            """);
            assertThat(shell.run("activity", "--json").out())
                    .contains("{\"commits\":5000,\"is_estimate\":true,\"first_commit_ts\":7,");
            assertThat(shell.run("activity", "--spans", "0").err()).contains("--spans is 0; it must be 1 to 400");
        }
        assertThat(asked).extracting(GetActivityRequest::getAgentId).containsExactly("ada", "");
        assertThat(asked.get(0).getStart().getCommitTs()).isEqualTo(7);
        assertThat(asked.get(0).getSpans()).isEqualTo(4);
        assertThat(asked.get(1).hasStart() || asked.get(1).hasEnd()).isFalse();
    }

    @Test
    void leasesAreThoseThatAreHeldWhenEachIsLookedAt() {
        try (var server = new ScriptedServer()
                .answer(
                        StatehouseServiceGrpc.getListKeysMethod(),
                        request -> ListKeysResponse.newBuilder()
                                .addKeys("held/gone")
                                .addKeys("held/order/7")
                                .build())
                .answer(AgentServiceGrpc.getQueryMethod(), OverviewCommandsTest::lease)
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("leases").out()).isEqualTo("""
                            RESOURCE  HOLDER  TOKEN  EXPIRES               WAITING
                            order/7   ada     3      2026-11-21T10:15:30Z  1
                            """);
            assertThat(shell.run("leases", "--json").out()).startsWith("{\"resource\":\"order/7\"");
        }
    }

    /** What comes through the pipe that a shell makes of {@code <(...)} is there once. */
    @Test
    void aTokenFileIsReadOnce(@TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "sh1.ada.secret");
        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getListKeysMethod(), request -> {
                    boolean _ = token.toFile().delete();
                    return ListKeysResponse.newBuilder().addKeys("plan").build();
                })
                .start()) {
            var run = CommandShell.on(server.address()).run("keys", "ada", "--token-file", token.toString());

            assertThat(run.out()).as(run.err()).contains("  - plan\n", "Total: 1\n");
        }
    }

    private static AgentResponse lease(AgentRequest request) {
        boolean isHeld = request.getParams().toStringUtf8().contains("order/7");
        String text = isHeld
                ? "{\"resource\":\"order/7\",\"held\":true,\"holder\":\"ada\",\"token\":3,"
                        + "\"expires_at\":\"2026-11-21T10:15:30Z\",\"waiting\":1,\"queue\":[\"bob\"]}"
                : "{\"resource\":\"gone\",\"held\":false,\"token\":0,\"waiting\":0,\"queue\":[]}";
        return AgentResponse.newBuilder()
                .setResult(ByteString.copyFromUtf8(text))
                .build();
    }

    @Test
    void aMemberThatIsNotThereIsNotSaidToBeRemoved() {
        var status = GetClusterStatusResponse.newBuilder()
                .addMembers(ClusterMember.newBuilder().setNodeId("n1"))
                .addMembers(ClusterMember.newBuilder().setNodeId("n2"))
                .build();
        try (var server = new ScriptedServer()
                .answer(ClusterServiceGrpc.getGetClusterStatusMethod(), request -> status)
                .answer(
                        ClusterServiceGrpc.getChangeMembersMethod(),
                        request -> ChangeMembersResponse.getDefaultInstance())
                .start()) {
            var shell = CommandShell.on(server.address());

            assertThat(shell.run("cluster", "remove", "n2").out()).contains("n2 is removed from the cluster");
            assertThat(shell.run("cluster", "remove", "m2").out())
                    .contains("no member is named m2; the members are n1, n2")
                    .doesNotContain("removed");
            assertThat(shell.run("cluster", "remove", "m2", "--json").out())
                    .as("as programs know it")
                    .isEqualTo("{\"done\":\"m2 is removed from the cluster\"}\n");
        }
    }

    /** The list of the members may have blanks, and one of them is copied from there. */
    @Test
    void aNewMemberIsWrittenAsInTheListOfTheMembers() {
        List<ChangeMembersRequest> asked = new ArrayList<>();
        try (var server = new ScriptedServer()
                .answer(ClusterServiceGrpc.getChangeMembersMethod(), request -> {
                    asked.add(request);
                    return ChangeMembersResponse.getDefaultInstance();
                })
                .start()) {
            assertThat(CommandShell.on(server.address())
                            .run("cluster", "add", " n4 = db4:50061 / db4:50051")
                            .out())
                    .contains(" n4 is a voter");
        }
        assertThat(asked)
                .extracting(ChangeMembersRequest::getAdd)
                .containsExactly(NewMember.newBuilder()
                        .setNodeId("n4")
                        .setRaftAddress("db4:50061")
                        .setApiAddress("db4:50051")
                        .build());
    }

    /** As one that waits to be let in. */
    @Test
    void aNodeThatKnowsOfNoMembersIsNotBelievedThatThereIsNone() {
        try (var server = new ScriptedServer()
                .answer(
                        ClusterServiceGrpc.getGetClusterStatusMethod(),
                        request -> GetClusterStatusResponse.getDefaultInstance())
                .answer(
                        ClusterServiceGrpc.getChangeMembersMethod(),
                        request -> ChangeMembersResponse.getDefaultInstance())
                .start()) {
            assertThat(CommandShell.on(server.address())
                            .run("cluster", "remove", "n2")
                            .out())
                    .contains("n2 is removed from the cluster");
        }
    }

    @Test
    void aNewMemberThatIsStillStartingIsWaitedForUntilTheDeadline() {
        var refusals = new AtomicInteger();
        try (var server = new ScriptedServer()
                .answer(
                        ClusterServiceGrpc.getGetClusterStatusMethod(),
                        request -> GetClusterStatusResponse.getDefaultInstance())
                .answer(ClusterServiceGrpc.getChangeMembersMethod(), request -> {
                    if (refusals.getAndDecrement() > 0) {
                        throw ScriptedServer.error(
                                Status.Code.FAILED_PRECONDITION,
                                ErrorCode.CHANGE_REFUSED,
                                "no node responds at 127.0.0.1:1",
                                Map.of("reason", "UNREACHABLE"));
                    }
                    return ChangeMembersResponse.getDefaultInstance();
                })
                .start()) {
            var shell = CommandShell.on(server.address());

            refusals.set(1);
            var late = shell.run("cluster", "add", "n4=127.0.0.1:1/127.0.0.1:2");
            refusals.set(1);
            var never = shell.run("cluster", "replace", "n2", "--wait", "0");

            assertThat(late.err()).isEqualTo("not done yet: no node responds at 127.0.0.1:1\n");
            assertThat(late.out()).contains("n4 is a voter");
            assertThat(never.err()).contains("CHANGE_REFUSED: no node responds at 127.0.0.1:1");
            assertThat(never.code()).isEqualTo(CommandExit.ERROR);
        }
    }

    @Test
    void aNewMemberWhoseNameDoesNotResolveIsWaitedForNotAsLong() {
        var refusals = new AtomicInteger(1);
        try (var server = new ScriptedServer()
                .answer(ClusterServiceGrpc.getChangeMembersMethod(), request -> {
                    if (refusals.getAndDecrement() > 0) {
                        throw ScriptedServer.error(
                                Status.Code.FAILED_PRECONDITION,
                                ErrorCode.CHANGE_REFUSED,
                                "its host name does not resolve",
                                Map.of("reason", "UNREACHABLE", "suspect", "true"));
                    }
                    return ChangeMembersResponse.getDefaultInstance();
                })
                .start()) {
            var run = CommandShell.on(server.address()).run("cluster", "add", "n4=db4:1/db4:2");

            assertThat(run.err())
                    .isEqualTo("not done yet: its host name does not resolve; retrying for up to a minute\n");
            assertThat(run.out()).contains("n4 is a voter");
        }
    }

    @Test
    void aTokenIsShownToWhoeverHasIt() {
        var reader =
                AccessGrant.newBuilder().setRole(AccessRole.ACCESS_ROLE_READER).setNamespace("builds");
        var token = TokenInfo.newBuilder().setName("ci").addGrants(reader);
        assertThat(shown(GetCallerResponse.newBuilder().setAsksForTokens(true).setToken(token)))
                .isEqualTo("Name: ci\nGrants: reader:builds\nExpires: never\n");
        assertThat(shown(GetCallerResponse.newBuilder())).contains("requires no token");
    }

    private static String shown(GetCallerResponse.Builder answer) {
        try (var server = new ScriptedServer()
                .answer(CallerServiceGrpc.getGetCallerMethod(), request -> answer.build())
                .start()) {
            return CommandShell.on(server.address()).run("token", "show").out();
        }
    }
}
