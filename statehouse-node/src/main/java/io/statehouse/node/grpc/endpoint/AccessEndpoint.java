package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.TokenService;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.CreateTokenResponse;
import io.statehouse.proto.v1.ListTokensRequest;
import io.statehouse.proto.v1.ListTokensResponse;
import io.statehouse.proto.v1.RevokeTokenRequest;
import io.statehouse.proto.v1.RevokeTokenResponse;
import io.statehouse.proto.v1.TokenInfo;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.RevokeToken;
import java.util.List;

/** Handles the RPCs that create, revoke and list access tokens. */
record AccessEndpoint(Calls calls, LeaderCalls leader, TokenService tokens) implements AccessServiceGrpc.AsyncService {
    @Override
    public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> observer) {
        CallContext caller = Calls.caller();
        leader.respond(
                observer,
                AccessServiceGrpc.getCreateTokenMethod(),
                request,
                () -> tokens.create(caller, command(request, caller.authority().name()))
                        .thenApply(done -> CreateTokenResponse.getDefaultInstance()));
    }

    @Override
    public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> observer) {
        leader.respond(
                observer,
                AccessServiceGrpc.getRevokeTokenMethod(),
                request,
                () -> tokens.revoke(Calls.caller(), command(request))
                        .thenApply(done -> RevokeTokenResponse.getDefaultInstance()));
    }

    @Override
    public void listTokens(ListTokensRequest request, StreamObserver<ListTokensResponse> observer) {
        calls.respond(
                observer, () -> tokens.list(Calls.caller()).thenApply(found -> response(found, tokens.logMillis())));
    }

    private static CreateToken command(CreateTokenRequest request, String createdBy) {
        List<Grant> grants = request.getGrantsList().stream()
                .map(grant -> new Grant(role(grant.getRole()), grant.getNamespace(), grant.getToolsList()))
                .toList();
        return new CreateToken(
                new TxnId(request.getTxnId()),
                new AccessToken(
                        request.getName(),
                        request.getSecretSha256(),
                        grants,
                        createdBy,
                        request.getExpiresTimeMs(),
                        0));
    }

    private static RevokeToken command(RevokeTokenRequest request) {
        return new RevokeToken(new TxnId(request.getTxnId()), request.getName(), "");
    }

    private static ListTokensResponse response(List<AccessToken> tokens, long logMillis) {
        return ListTokensResponse.newBuilder()
                .addAllTokens(tokens.stream().map(AccessEndpoint::info).toList())
                .setLogTimeMs(logMillis)
                .build();
    }

    static TokenInfo info(AccessToken token) {
        return TokenInfo.newBuilder()
                .setName(token.name())
                .addAllGrants(grants(token))
                .setCreatedBy(token.createdBy())
                .setCreatedTimeMs(token.createdMillis())
                .setExpiresTimeMs(token.expiresMillis())
                .build();
    }

    private static List<AccessGrant> grants(AccessToken token) {
        return token.grants().stream()
                .map(grant -> AccessGrant.newBuilder()
                        .setRole(role(grant.role()))
                        .setNamespace(grant.namespace())
                        .addAllTools(grant.tools())
                        .build())
                .toList();
    }

    private static AccessRole role(Role role) {
        return switch (role) {
            case READER -> AccessRole.ACCESS_ROLE_READER;
            case WRITER -> AccessRole.ACCESS_ROLE_WRITER;
            case APPROVER -> AccessRole.ACCESS_ROLE_APPROVER;
            case OPERATOR -> AccessRole.ACCESS_ROLE_OPERATOR;
            case ADMIN -> AccessRole.ACCESS_ROLE_ADMIN;
        };
    }

    private static Role role(AccessRole role) {
        return switch (role) {
            case ACCESS_ROLE_READER -> Role.READER;
            case ACCESS_ROLE_WRITER -> Role.WRITER;
            case ACCESS_ROLE_APPROVER -> Role.APPROVER;
            case ACCESS_ROLE_OPERATOR -> Role.OPERATOR;
            case ACCESS_ROLE_ADMIN -> Role.ADMIN;
            case ACCESS_ROLE_UNSPECIFIED, UNRECOGNIZED -> throw Refusals.invalid("grants.role", "is not set");
        };
    }
}
