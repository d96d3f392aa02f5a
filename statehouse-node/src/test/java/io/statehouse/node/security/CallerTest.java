package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetCallerResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Callers are told who they are, and nothing of others. */
class CallerTest {
    private static final GetCallerRequest WHO = GetCallerRequest.getDefaultInstance();

    @Test
    void aTokenIsToldWhatItIsCalledAndGrants() {
        try (var node = new SecuredNode()) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, "*");
            String viewer = node.token(root, "viewer", AccessRole.ACCESS_ROLE_READER, "billing");

            GetCallerResponse own =
                    CallerServiceGrpc.newBlockingStub(node.as(viewer)).getCaller(WHO);

            assertThat(own.getAsksForTokens()).isTrue();
            assertThat(own.getToken().getName()).isEqualTo("viewer");
            assertThat(own.getToken().getCreatedBy()).isEqualTo("root");
            assertThat(own.getToken().getGrantsList())
                    .containsExactly(AccessGrant.newBuilder()
                            .setRole(AccessRole.ACCESS_ROLE_READER)
                            .setNamespace("billing")
                            .build());
            assertThatExceptionOfType(StatusRuntimeException.class)
                    .isThrownBy(
                            () -> CallerServiceGrpc.newBlockingStub(node.as("")).getCaller(WHO))
                    .satisfies(failure ->
                            assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED));
        }
    }

    @Test
    void configuredHashAdmitsItsTokenButNotItself() {
        String token = "5f".repeat(32);
        String hash = TokenText.sha256(token);
        try (var node = new SecuredNode(Map.of(Setting.AUTH_ADMIN_SHA256, hash))) {
            String root = node.token(token, "root", AccessRole.ACCESS_ROLE_ADMIN, "*");

            GetCallerResponse own =
                    CallerServiceGrpc.newBlockingStub(node.as(root)).getCaller(WHO);

            assertThat(own.getToken().getCreatedBy()).isEqualTo("config:admin");
            assertThat(node.call(token, CallerServiceGrpc.getGetCallerMethod(), new byte[0]))
                    .isEqualTo(Status.Code.OK);
            assertThat(node.call(hash, CallerServiceGrpc.getGetCallerMethod(), new byte[0]))
                    .isEqualTo(Status.Code.UNAUTHENTICATED);
        }
    }

    @Test
    void whereNoTokensAreAskedForItIsSaid() {
        try (var node = TestNode.start()) {
            var channel = ManagedChannelBuilder.forTarget(node.address())
                    .usePlaintext()
                    .build();
            try {
                GetCallerResponse anybody =
                        CallerServiceGrpc.newBlockingStub(channel).getCaller(WHO);

                assertThat(anybody.getAsksForTokens()).isFalse();
                assertThat(anybody.hasToken()).isFalse();
                assertThat(anybody.getLogTimeMs()).isPositive();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
