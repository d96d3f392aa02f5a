package io.statehouse.statemachine.command;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import java.util.regex.Pattern;

/** Creates a token, whose name and grants apply to any caller that presents the secret. The name must be unused. */
public record CreateToken(TxnId txnId, AccessToken token) implements SettingCommand {
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    @Override
    public int featureLevel() {
        // An earlier release would drop the tools of any role, and then accept a token that this one refuses.
        if (token.grants().stream()
                .anyMatch(
                        grant -> grant.role() == Role.APPROVER || !grant.tools().isEmpty())) {
            return FeatureLevel.APPROVERS;
        }
        return token.expiresMillis() == 0 ? FeatureLevel.FIRST : FeatureLevel.TOKEN_EXPIRY;
    }

    @Override
    public void check(FieldRules rules) {
        RevokeToken.checkName(token.name(), rules);
        rules.require(SHA256.matcher(token.secretSha256()).matches(), "secret_sha256", "is not 64 hexadecimal digits");
        rules.atMost("originBytesMax", rules.limits().originBytesMax(), Sizes.of(token.createdBy()));
        rules.notNegative("expires_time_ms", token.expiresMillis());
        rules.require(!token.grants().isEmpty(), "grants", "are none");
        rules.atMost("grantsMax", Limits.GRANTS_MAX, token.grants().size());
        for (Grant grant : token.grants()) {
            rules.id("namespace", grant.namespace());
            rules.require(
                    grant.tools().isEmpty() || grant.role() == Role.APPROVER,
                    "grants.tools",
                    "can limit only the approver role");
            rules.atMost("grantToolsMax", Limits.GRANT_TOOLS_MAX, grant.tools().size());
            grant.tools().forEach(tool -> rules.id("grants.tools", tool));
        }
    }

    @Override
    public long bytes() {
        long bytes = Sizes.of(token.name()) + Sizes.of(token.secretSha256()) + Sizes.of(token.createdBy());
        for (Grant grant : token.grants()) {
            bytes += Sizes.PART + Sizes.of(grant.namespace());
            for (String tool : grant.tools()) {
                bytes += Sizes.PART + Sizes.of(tool);
            }
        }
        return bytes;
    }
}
