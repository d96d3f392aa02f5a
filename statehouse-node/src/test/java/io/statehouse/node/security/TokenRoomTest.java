package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.StatusRuntimeException;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.ListTokensRequest;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.storage.TreeStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster's tokens are bounded, and neither one team nor what has expired keeps others from making some. */
@Tag("cluster")
class TokenRoomTest {
    /** Places that others have left to them when one team has nearly all. */
    private static final int LEFT = 10;

    @Test
    void oneTeamAndWhatHasExpiredLeaveRoomForOthers() {
        var solo = solo();
        try (var node = new SecuredNode(solo)) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String team = node.token(root, "team", AccessRole.ACCESS_ROLE_ADMIN, "travel");
            create(node, team, "first");
            fill(solo, 3, Limits.TOKENS_MAX - LEFT, 0);

            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(() -> create(node, team, "new"))
                    .withMessageContaining("tokensMax");
            create(node, root, "other");
            fill(solo, Limits.TOKENS_MAX - LEFT + 1, Limits.TOKENS_MAX, 1);
            assertThat(tokens(node, root)).isEqualTo(Limits.TOKENS_MAX);

            create(node, root, "last");

            assertThat(tokens(node, root)).isLessThan(Limits.TOKENS_MAX);
        }
    }

    /** A follower may not know yet what was revoked elsewhere. */
    @Test
    void whetherThereIsRoomIsAskedOfThePresent() {
        var solo = solo();
        Queue<Command> late = new ConcurrentLinkedQueue<>();
        try (var node = new SecuredNode(behind(solo, late))) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String team = node.token(root, "team", AccessRole.ACCESS_ROLE_ADMIN, "travel");
            fill(solo, 2, Limits.TOKENS_MAX, 0);
            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(() -> create(node, team, "new"))
                    .withMessageContaining("the cluster has 1000 of at most 1000 tokens (tokensMax), 999 of them");

            for (int i = 2; i < Limits.TOKENS_MAX / 2; i++) {
                late.add(new RevokeToken(new TxnId("revoke" + i), "t" + i, ""));
            }

            create(node, team, "new");
        }
    }

    private static ReplicatedLog solo() {
        var state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var self = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");
        return SoloLog.open(self, state, Clock.systemUTC(), new SecureRandom());
    }

    /** Tokens of the team by their numbers, {@code to} excluded. Not by calls: each looks at all tokens several times. */
    private static void fill(ReplicatedLog log, int from, int to, long expiresMillis) {
        List<Grant> grants = List.of(new Grant(Role.READER, "travel"));
        IntStream.range(from, to)
                .mapToObj(i -> new AccessToken("t" + i, TokenText.sha256("t" + i), grants, "root", expiresMillis, 0))
                .map(token -> log.propose(new CreateToken(new TxnId("create-" + token.name()), token)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A log that has some commands only when it is asked for the present. */
    private static ReplicatedLog behind(ReplicatedLog log, Queue<Command> late) {
        return (ReplicatedLog) Proxy.newProxyInstance(
                ReplicatedLog.class.getClassLoader(), new Class<?>[] {ReplicatedLog.class}, (proxy, method, given) -> {
                    while (method.getName().equals("awaitReadable") && !late.isEmpty()) {
                        var revoked = log.propose(late.remove());
                        // They are applied in their order.
                        if (late.isEmpty()) {
                            var _ = revoked.join();
                        }
                    }
                    try {
                        return method.invoke(log, given);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    private static int tokens(SecuredNode node, String by) {
        return AccessServiceGrpc.newBlockingStub(node.as(by))
                .listTokens(ListTokensRequest.getDefaultInstance())
                .getTokensCount();
    }

    private static void create(SecuredNode node, String by, String name) {
        var _ = AccessServiceGrpc.newBlockingStub(node.as(by))
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .setSecretSha256(TokenText.sha256(name))
                        .addGrants(AccessGrant.newBuilder()
                                .setRole(AccessRole.ACCESS_ROLE_READER)
                                .setNamespace("travel"))
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
    }
}
