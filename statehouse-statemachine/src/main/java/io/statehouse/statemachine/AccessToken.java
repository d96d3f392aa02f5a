package io.statehouse.statemachine;

import java.util.List;

/**
 * What is known of a token that callers show; the token itself is nowhere.
 *
 * @param name who shows it, in logs too
 * @param secretSha256 of the token's secret, in hexadecimal digits
 * @param createdBy who made it
 * @param expiresMillis when it expires, milliseconds since 1970; 0 = it does not expire
 * @param createdMillis log time of its making, milliseconds since 1970; 0 = not made yet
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
