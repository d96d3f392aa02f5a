package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;

/** Sets the retention policy of a namespace. History that was already removed is not restored. */
public record SetRetention(TxnId txnId, String namespace, RetentionLimits policy) implements SettingCommand {
    @Override
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.notNegative("max_age_ms", policy.maxAgeMillis());
        rules.notNegative("max_commits", policy.maxCommits());
        rules.notNegative("keep_versions", policy.keepVersions());
        rules.atMost("retentionAgeMax", Limits.TTL_MAX.toMillis(), policy.maxAgeMillis());
        rules.notNegative("idle_ms", policy.idleMillis());
        rules.atMost("retentionAgeMax", Limits.TTL_MAX.toMillis(), policy.idleMillis());
    }

    @Override
    public int featureLevel() {
        return policy.idleMillis() == 0 ? FeatureLevel.FIRST : FeatureLevel.IDLE_EXPIRY;
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace);
    }
}
