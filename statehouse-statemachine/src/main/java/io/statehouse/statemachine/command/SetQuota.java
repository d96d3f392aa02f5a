package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.TxnId;

/** Sets the quota of a namespace. Existing data above the quota is kept. */
public record SetQuota(TxnId txnId, String namespace, Quota quota) implements SettingCommand {
    @Override
    public int featureLevel() {
        return FeatureLevel.QUOTAS;
    }

    @Override
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.notNegative("bytes_max", quota.bytesMax());
        rules.notNegative("agents_max", quota.agentsMax());
        rules.notNegative("operations_per_second_max", quota.operationsPerSecondMax());
    }

    @Override
    public long bytes() {
        return Sizes.of(namespace);
    }
}
