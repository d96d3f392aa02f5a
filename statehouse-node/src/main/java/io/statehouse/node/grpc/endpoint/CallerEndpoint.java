package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetCallerResponse;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.AccessToken;

/** Reports the caller's own identity. */
record CallerEndpoint(Calls calls, AccessPolicy policy, ReplicatedLog log) implements CallerServiceGrpc.AsyncService {
    @Override
    public void getCaller(GetCallerRequest request, StreamObserver<GetCallerResponse> observer) {
        calls.respondNow(observer, () -> response(Calls.caller().authority()));
    }

    private GetCallerResponse response(Authority authority) {
        GetCallerResponse.Builder response = GetCallerResponse.newBuilder()
                .setAsksForTokens(policy.requiresTokens())
                .setIsPerson(authority.person() != null)
                .setLogTimeMs(log.logTime().millis());
        AccessToken token = policy.tokenOf(authority);
        if (token != null) {
            response.setToken(AccessEndpoint.info(token));
        }
        return response.build();
    }
}
