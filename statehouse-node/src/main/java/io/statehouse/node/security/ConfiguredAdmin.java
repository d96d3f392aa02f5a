package io.statehouse.node.security;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.util.List;

/**
 * An admin of all namespaces whose token comes from the node's configuration instead of the replicated state.
 *
 * @param secretSha256 empty if there is no such admin
 */
public record ConfiguredAdmin(String name, String secretSha256) {
    public static final ConfiguredAdmin NONE = ofHash("");

    /** Returns the owner of a node in local mode. */
    public static ConfiguredAdmin ofOwner(String secret) {
        return new ConfiguredAdmin("local", TokenText.sha256(secret));
    }

    /** Returns the admin of {@code auth.admin.sha256}. No stored token can have its name, because of the colon. */
    public static ConfiguredAdmin ofHash(String secretSha256) {
        return new ConfiguredAdmin("config:admin", secretSha256);
    }

    AccessToken token() {
        return new AccessToken(name, secretSha256, List.of(new Grant(Role.ADMIN, Grant.EVERYWHERE)), name, 0, 0);
    }
}
