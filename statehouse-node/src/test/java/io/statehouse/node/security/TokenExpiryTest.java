package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.grpc.Status;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.ListTokensRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class TokenExpiryTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void aTokenExpiresByLogTimeWhateverTheClockOfTheNodeSays() {
        // The node's own clock is days ahead of the one that the cluster agrees on.
        Clock cluster = Clock.offset(Clock.systemUTC(), Duration.ofDays(-2));
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var self = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");
        try (var node = new SecuredNode(SoloLog.open(self, state, cluster, new SecureRandom()))) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, "*");
            long told = AccessServiceGrpc.newBlockingStub(node.as(root))
                    .listTokens(ListTokensRequest.getDefaultInstance())
                    .getLogTimeMs();

            assertThat(told).isCloseTo(cluster.millis(), within(HOUR.toMillis() / 2));
            assertThat(read(node, "good", told + HOUR.toMillis())).isEqualTo(Status.Code.OK);
            assertThat(read(node, "old", told - 1)).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
    }

    /** How a read ends that shows a token with this end. */
    private static Status.Code read(SecuredNode node, String name, long expiresMillis) {
        var _ = AccessServiceGrpc.newBlockingStub(node.as(SecuredNode.BOOTSTRAP))
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .setSecretSha256(TokenText.sha256("secret"))
                        .addGrants(AccessGrant.newBuilder()
                                .setRole(AccessRole.ACCESS_ROLE_READER)
                                .setNamespace("own"))
                        .setExpiresTimeMs(expiresMillis)
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
        var request = ListKeysRequest.newBuilder().setNamespace("own").setAgentId("ada");
        return node.call(
                "sh1." + name + ".secret",
                StatehouseServiceGrpc.getListKeysMethod(),
                request.build().toByteArray());
    }
}
