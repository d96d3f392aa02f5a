package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.statehouse.node.HandClock;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.GetHorizonRequest;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.SetHorizonRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The API and the agent layer on a store whose old commits are hollow. */
class BeyondHorizonTest {
    private static final HandClock CLOCK = new HandClock();
    private static final String OLD_ID = new UUID(CLOCK.millis() << 16 | 0x7000, Long.MIN_VALUE).toString();
    private static final String CLAIM = "{'key':'k','tool':'pay','input':1,'holder':'w','keep_ms':1000}";

    private static SecuredNode node;
    private static Channel root;

    @BeforeAll
    static void writeAndPassTheHorizon() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var log = SoloLog.open(new Member("n1", "127.0.0.1:1", "127.0.0.1:1"), state, CLOCK, new SplittableRandom(1));
        node = new SecuredNode(log);
        root = node.as(node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, "*"));
        log.propose(new SetRetention(new TxnId("policy"), "shop", new RetentionLimits(1, 0, 0)))
                .join();
        var cluster = ClusterServiceGrpc.newBlockingStub(root);
        var _ = cluster.setHorizon(SetHorizonRequest.newBuilder()
                .setTxnId("horizon")
                .setAgeMs(Duration.ofDays(2).toMillis())
                .build());
        assertThat(execute(OLD_ID, "tools.claim", CLAIM)).contains("\"token\":1");
        execute("done", "tools.finish", "{'key':'k','token':1,'outcome':'succeeded','output':1}");
        execute("ask", "approval.request", "{'id':'a','action':'pay','arguments':1,'ttl_ms':60000}");
        execute("approve", "approval.decide", "{'id':'a','decision':'approved'}");
        for (int round = 0; round < 3; round++) {
            CLOCK.pass(Duration.ofDays(3));
            execute("lease-" + round, "lease.acquire", "{'resources':['r'],'holder':'w','take_over':true}");
        }
        await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> cluster.getHorizon(GetHorizonRequest.getDefaultInstance()),
                        found -> found.getCaughtUp() && found.getDroppedNames() >= 4);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void lateRetryIsRefusedAndANewClaimGetsAHigherToken() {
        assertThatThrownBy(() -> execute(OLD_ID, "tools.claim", CLAIM)).hasMessageContaining("id is too old");
        assertThat(execute("again", "tools.claim", CLAIM)).contains("\"token\":4");
    }

    @Test
    void resolveDoesNotClaimThatAHollowCommitFailed() {
        var request = ResolveTransactionRequest.newBuilder().setTxnId(OLD_ID).build();

        assertThatThrownBy(() -> StatehouseServiceGrpc.newBlockingStub(root).resolveTransaction(request))
                .hasMessageContaining("may have committed");
    }

    @Test
    void expiredApprovalIsNotReportedAsUsed() {
        assertThat(execute("get", "approval.get", "{'id':'a'}")).contains("\"expired\"");
    }

    private static String execute(String id, String method, String params) {
        return AgentServiceGrpc.newBlockingStub(root)
                .execute(AgentRequest.newBuilder()
                        .setTxnId(id)
                        .setNamespace("shop")
                        .setMethod(method)
                        .setParams(ByteString.copyFromUtf8(params.replace('\'', '"')))
                        .build())
                .getResult()
                .toStringUtf8();
    }
}
