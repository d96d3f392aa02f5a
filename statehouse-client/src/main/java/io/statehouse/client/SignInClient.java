package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.file.Checksums;
import io.statehouse.proto.v1.EndSignInRequest;
import io.statehouse.proto.v1.GetSignInRequest;
import io.statehouse.proto.v1.RedeemSignInRequest;
import io.statehouse.proto.v1.RedeemSignInResponse;
import io.statehouse.proto.v1.SignInCode;
import io.statehouse.proto.v1.SignInRefresh;
import io.statehouse.proto.v1.SignInServiceGrpc;
import io.statehouse.proto.v1.StartDeviceSignInRequest;
import io.statehouse.proto.v1.StartSignInRequest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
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
    private static final int RANDOM_BYTES = 32;
    private static final Base64.Encoder BASE64_URL = Base64.getUrlEncoder().withoutPadding();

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

    /** The person's part of the authorization code flow. */
    @FunctionalInterface
    public interface Authorization {
        /**
         * Sends the person to the provider, and waits for its redirect.
         *
         * @param url the page to open in a browser
         * @param state the value that the redirect's {@code state} parameter must have; ignore other redirects
         * @return the redirect's {@code code} parameter
         * @throws InterruptedException if the thread is interrupted while waiting
         */
        String awaitCode(String url, String state) throws InterruptedException;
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
     * Runs the authorization code flow with PKCE. Nodes before 0.4 cause a refusal with {@code UNSUPPORTED}.
     *
     * @param redirectUri a URI that is registered for the command line's client, usually on loopback (RFC 8252)
     * @param authorization obtains the code
     * @return the person's tokens
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public Tokens withAuthorizationCode(String redirectUri, Authorization authorization) throws InterruptedException {
        String verifier = randomText();
        byte[] challenge = Checksums.sha256().digest(verifier.getBytes(StandardCharsets.US_ASCII));
        var start = StartSignInRequest.newBuilder()
                .setRedirectUri(redirectUri)
                .setState(randomText())
                .setNonce(randomText())
                .setCodeChallenge(BASE64_URL.encodeToString(challenge))
                .setIsDevice(true)
                .build();
        var started = relay(SignInServiceGrpc.getStartSignInMethod(), start);
        if (!started.getIsDevice()) {
            throw new StatehouseException.Refused(
                    RefusalCode.UNSUPPORTED, "this node supports only the device flow", Map.of());
        }
        var code = SignInCode.newBuilder()
                .setCode(authorization.awaitCode(started.getAuthorizationUrl(), start.getState()))
                .setCodeVerifier(verifier)
                .setRedirectUri(redirectUri)
                .setNonce(start.getNonce())
                .setIsDevice(true);
        var request = RedeemSignInRequest.newBuilder().setCode(code);
        return tokens(relay(SignInServiceGrpc.getRedeemSignInMethod(), request.build()));
    }

    /**
     * {@return new tokens, which replace both previous ones}
     *
     * @param refreshToken the latest refresh token
     */
    public Tokens refresh(String refreshToken) {
        return refresh(refreshToken, "");
    }

    /**
     * Renews a sign-in, also with a provider that issues no new bearer token.
     *
     * @param refreshToken the latest refresh token
     * @param token the current bearer token, which is returned again in that case until it expires
     * @return the tokens that replace both previous ones
     */
    public Tokens refresh(String refreshToken, String token) {
        var request =
                RedeemSignInRequest.newBuilder().setRefresh(wire(refreshToken).setIdToken(token));
        return tokens(relay(SignInServiceGrpc.getRedeemSignInMethod(), request.build()));
    }

    /**
     * Revokes a refresh token, if the provider supports that. Bearer tokens stay valid until they expire.
     *
     * @param refreshToken the latest refresh token
     */
    public void revoke(String refreshToken) {
        var request = EndSignInRequest.newBuilder().setRefresh(wire(refreshToken));
        var _ = relay(SignInServiceGrpc.getEndSignInMethod(), request.build());
    }

    /** Codes and refresh tokens may work only once, so a slow attempt gets the whole call timeout. */
    private <Q, R> R relay(MethodDescriptor<Q, R> method, Q request) {
        ClientOptions options = caller.options();
        return caller.await(
                caller.with(options.tryTimeout(options.callTimeout())).call(method, request, null));
    }

    private static String randomText() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return BASE64_URL.encodeToString(bytes);
    }

    private static SignInRefresh.Builder wire(String refreshToken) {
        return SignInRefresh.newBuilder().setToken(refreshToken).setIsDevice(true);
    }

    private static Tokens tokens(RedeemSignInResponse response) {
        return new Tokens(
                response.getName(),
                response.getIdToken(),
                response.getRefreshToken(),
                Duration.ofMillis(response.getExpiresInMs()));
    }
}
