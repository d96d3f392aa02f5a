package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;
import java.util.regex.Pattern;

/**
 * Revokes the token with this name. It is not an error if none exists.
 *
 * @param secretSha256 identifies the token, because the name may have been reused; empty = any token with the name
 */
public record RevokeToken(TxnId txnId, String name, String secretSha256) implements SettingCommand {
    /** The name of the token that is defined in a node's configuration. */
    private static final String RESERVED_NAME = "bootstrap";

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

    static void checkName(String name, FieldRules rules) {
        rules.require(
                NAME.matcher(name).matches() && !name.equals(RESERVED_NAME),
                "name",
                "is not 1 to 63 of a-z 0-9 _ - beginning with a letter or digit, or reserved");
    }

    @Override
    public int featureLevel() {
        return secretSha256.isEmpty() ? FeatureLevel.FIRST : FeatureLevel.NAMED_REVOCATIONS;
    }

    @Override
    public void check(FieldRules rules) {
        checkName(name, rules);
    }

    @Override
    public long bytes() {
        return Sizes.of(name) + Sizes.of(secretSha256);
    }
}
