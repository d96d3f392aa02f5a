package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.EndSignInRequest;
import io.statehouse.proto.v1.GetSignInRequest;
import io.statehouse.proto.v1.RedeemSignInRequest;
import io.statehouse.proto.v1.RedeemSignInResponse;
import io.statehouse.proto.v1.SignInRefresh;
import io.statehouse.proto.v1.SignInServiceGrpc;
import io.statehouse.proto.v1.StartDeviceSignInRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Signs a person in through the cluster's OpenID Connect provider. Obtain an instance from
 * {@link AccessClient#signIn()}; the client needs no token.
 *
 * <p>Calls throw {@link StatehouseException.Unavailable} while the provider is down. They are refused with
 * {@code UNAUTHENTICATED} if the provider refuses, and with {@code PERMISSION_DENIED} if the person has no grant.
 */
public final class SignInClient {
    private static final long SLOW_DOWN_MILLIS = 5_000;
    private static final int FAILED_POLLS_MAX = 3;

    private final CallSender caller;

    /**
     * The result of a sign-in.
     *
     * @param name the person's verified name
     * @param token the bearer token, for use with {@link Access#token(String)}
     * @param refreshToken the argument of the next {@link SignInClient#refresh}; empty if the provider issues none
     * @param life the remaining lifetime of the bearer token
     */
    public record Tokens(String name, String token, String refreshToken, Duration life) {
        /** {@return a description without the tokens} */
        @Override
        public String toString() {
            return "Tokens[name=" + name + ", life=" + life + "]";
        }
    }

    SignInClient(CallSender caller) {
        this.caller = caller.onTimeline(0);
    }

    /** {@return a value that identifies the cluster and its provider, or an empty string if it offers no sign-in} */
    public String fingerprint() {
        try {
            var call = caller.call(SignInServiceGrpc.getGetSignInMethod(), GetSignInRequest.getDefaultInstance(), null);
            return caller.await(call).getFingerprint();
        } catch (StatehouseException.Refused e) {
            if (e.code() == RefusalCode.UNSUPPORTED) {
                return "";
            }
            throw e;
        }
    }

    /**
     * Runs the device flow, and waits until the person has confirmed it in a browser or the code has expired.
     *
     * @param prompt receives the URL to open and the code to confirm there
     * @return the person's tokens
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public Tokens withDeviceCode(BiConsumer<String, String> prompt) throws InterruptedException {
        var device =
                relay(SignInServiceGrpc.getStartDeviceSignInMethod(), StartDeviceSignInRequest.getDefaultInstance());
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(device.getExpiresInMs());
        prompt.accept(device.getVerificationUrl(), device.getUserCode());
        var poll = RedeemSignInRequest.newBuilder()
                .setDeviceCode(device.getDeviceCode())
                .build();
        long intervalMillis = device.getIntervalMs();
        int failures = 0;
        while (System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(intervalMillis);
            try {
                RedeemSignInResponse response = relay(SignInServiceGrpc.getRedeemSignInMethod(), poll);
                if (!response.getIdToken().isEmpty()) {
                    return tokens(response);
                }
                intervalMillis += response.getSlowDown() ? SLOW_DOWN_MILLIS : 0;
                failures = 0;
            } catch (StatehouseException.Unavailable e) {
                if (++failures == FAILED_POLLS_MAX) {
                    throw e;
                }
            }
        }
        throw new StatehouseException.Refused(
                RefusalCode.UNAUTHENTICATED,
                "the code " + device.getUserCode() + " expired before it was confirmed",
                Map.of());
    }

    /**
     * {@return new tokens, which replace both previous ones}
     *
     * @param refreshToken the latest refresh token
     */
    public Tokens refresh(String refreshToken) {
        var request = RedeemSignInRequest.newBuilder().setRefresh(wire(refreshToken));
        return tokens(relay(SignInServiceGrpc.getRedeemSignInMethod(), request.build()));
    }

    /**
     * Revokes a refresh token, if the provider supports that. Bearer tokens stay valid until they expire.
     *
     * @param refreshToken the latest refresh token
     */
    public void revoke(String refreshToken) {
        var request = EndSignInRequest.newBuilder().setRefresh(wire(refreshToken));
        var unused = relay(SignInServiceGrpc.getEndSignInMethod(), request.build());
    }

    /** Codes and refresh tokens may work only once, so a slow attempt gets the whole call timeout. */
    private <Q, R> R relay(MethodDescriptor<Q, R> method, Q request) {
        ClientOptions options = caller.options();
        return caller.await(
                caller.with(options.tryTimeout(options.callTimeout())).call(method, request, null));
    }

    private static SignInRefresh wire(String refreshToken) {
        return SignInRefresh.newBuilder()
                .setToken(refreshToken)
                .setIsDevice(true)
                .build();
    }

    private static Tokens tokens(RedeemSignInResponse response) {
        return new Tokens(
                response.getName(),
                response.getIdToken(),
                response.getRefreshToken(),
                Duration.ofMillis(response.getExpiresInMs()));
    }
}
