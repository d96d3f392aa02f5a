package io.statehouse.statemachine;

import java.util.List;

/**
 * The stored metadata of an access token. The secret itself is never stored.
 *
 * @param name identifies the caller that presents the token, also in logs
 * @param secretSha256 hash of the token's secret, in hexadecimal
 * @param createdBy the caller that created the token
 * @param expiresMillis expiry time in epoch milliseconds; 0 = never
 * @param createdMillis log time of creation in epoch milliseconds; 0 = not created yet
 */
public record AccessToken(
        String name,
        String secretSha256,
        List<Grant> grants,
        String createdBy,
        long expiresMillis,
        long createdMillis) {
    public AccessToken {
        grants = List.copyOf(grants);
    }

    public AccessToken madeAt(long millis) {
        return new AccessToken(name, secretSha256, grants, createdBy, expiresMillis, millis);
    }

    public boolean isActive(long nowMillis) {
        return expiresMillis == 0 || nowMillis < expiresMillis;
    }
}
