package io.statehouse.node.grpc.endpoint;

import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.limit.FairShareLimiter;
import io.statehouse.node.oidc.SignInService;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.v1.EndSignInRequest;
import io.statehouse.proto.v1.EndSignInResponse;
import io.statehouse.proto.v1.GetSignInRequest;
import io.statehouse.proto.v1.GetSignInResponse;
import io.statehouse.proto.v1.RedeemSignInRequest;
import io.statehouse.proto.v1.RedeemSignInResponse;
import io.statehouse.proto.v1.SignInCode;
import io.statehouse.proto.v1.SignInRefresh;
import io.statehouse.proto.v1.SignInServiceGrpc;
import io.statehouse.proto.v1.StartDeviceSignInRequest;
import io.statehouse.proto.v1.StartDeviceSignInResponse;
import io.statehouse.proto.v1.StartSignInRequest;
import io.statehouse.proto.v1.StartSignInResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handles the sign-in RPCs. They need no token, so each host gets a share of a few concurrent calls. */
final class SignInEndpoint implements SignInServiceGrpc.AsyncService {
    private static final int CONCURRENT_MAX = 16;

    private final FairShareLimiter slots = new FairShareLimiter("signInCallsMax", CONCURRENT_MAX);
    private final Calls calls;
    private final @Nullable SignInService configured;
    private final WaiterThreads waiters;

    SignInEndpoint(Calls calls, @Nullable SignInService configured, WaiterThreads waiters) {
        this.calls = calls;
        this.configured = configured;
        this.waiters = waiters;
    }

    @Override
    public void getSignIn(GetSignInRequest request, StreamObserver<GetSignInResponse> observer) {
        calls.respondNow(
                observer,
                () -> GetSignInResponse.newBuilder()
                        .setFingerprint(configured == null ? "" : configured.fingerprint())
                        .build());
    }

    @Override
    public void startSignIn(StartSignInRequest request, StreamObserver<StartSignInResponse> observer) {
        relay(observer, service -> {
            String url = service.authorizationUrl(
                    request.getRedirectUri(),
                    request.getState(),
                    request.getNonce(),
                    request.getCodeChallenge(),
                    request.getPrompt(),
                    request.getIsDevice());
            return StartSignInResponse.newBuilder()
                    .setAuthorizationUrl(url)
                    .setIsDevice(request.getIsDevice())
                    .build();
        });
    }

    @Override
    public void startDeviceSignIn(
            StartDeviceSignInRequest request, StreamObserver<StartDeviceSignInResponse> observer) {
        relay(observer, service -> {
            SignInService.Device device = service.startDevice();
            return StartDeviceSignInResponse.newBuilder()
                    .setDeviceCode(device.deviceCode())
                    .setUserCode(device.userCode())
                    .setVerificationUrl(device.url())
                    .setExpiresInMs(device.life().toMillis())
                    .setIntervalMs(device.interval().toMillis())
                    .build();
        });
    }

    @Override
    public void redeemSignIn(RedeemSignInRequest request, StreamObserver<RedeemSignInResponse> observer) {
        relay(observer, service -> response(redeem(service, request)));
    }

    @Override
    public void endSignIn(EndSignInRequest request, StreamObserver<EndSignInResponse> observer) {
        relay(observer, service -> {
            service.revoke(request.getRefresh().getToken(), request.getRefresh().getIsDevice());
            return EndSignInResponse.getDefaultInstance();
        });
    }

    private static SignInService.Outcome redeem(SignInService service, RedeemSignInRequest request) {
        SignInCode code = request.getCode();
        SignInRefresh refresh = request.getRefresh();
        return switch (request.getGrantCase()) {
            case CODE ->
                service.redeemCode(
                        code.getCode(),
                        code.getCodeVerifier(),
                        code.getRedirectUri(),
                        code.getNonce(),
                        code.getIsDevice());
            case DEVICE_CODE -> service.pollDevice(request.getDeviceCode());
            case REFRESH -> service.refresh(refresh.getToken(), refresh.getIdToken(), refresh.getIsDevice());
            case GRANT_NOT_SET -> throw Refusals.invalid("grant", "is missing; set code, device_code or refresh");
        };
    }

    private static RedeemSignInResponse response(SignInService.Outcome outcome) {
        RedeemSignInResponse.Builder response = RedeemSignInResponse.newBuilder();
        return switch (outcome) {
            case SignInService.Pending pending ->
                response.setSlowDown(pending.mustSlowDown()).build();
            case SignInService.Tokens tokens ->
                response.setIdToken(tokens.idToken())
                        .setRefreshToken(tokens.refreshToken())
                        .setExpiresInMs(tokens.life().toMillis())
                        .setName(tokens.name())
                        .build();
        };
    }

    private <R extends MessageLite> void relay(StreamObserver<R> observer, Function<SignInService, R> work) {
        String host = "host "
                + HostPort.withoutPort(Calls.caller().authority().arrival().peer());
        calls.respond(observer, () -> CompletableFuture.supplyAsync(() -> runInSlot(host, work), waiters));
    }

    private <R> R runInSlot(String host, Function<SignInService, R> work) {
        if (configured == null) {
            throw new ServiceException(
                    ErrorKind.INVALID_REQUEST,
                    "sign-in is not configured on this node (oidc.issuer); use a token",
                    Map.of());
        }
        slots.take(host, 1);
        try {
            return work.apply(configured);
        } finally {
            slots.release(host, 1);
        }
    }
}
