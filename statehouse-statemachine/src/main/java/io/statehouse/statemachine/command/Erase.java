package io.statehouse.statemachine.command;

import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TxnId;

/**
 * Starts an erasure and takes its first step. The reply has the erasure's number as the version.
 *
 * @param reason stored in the receipt forever
 * @param actor the name of the caller's token; empty = none
 */
public record Erase(TxnId txnId, ErasureScope scope, String reason, String actor) implements SettingCommand {
    @Override
    public int featureLevel() {
        return scope.targets().stream().anyMatch(target -> target.kind() == ErasureTarget.Kind.LIST)
                ? FeatureLevel.EXACT_ERASURE
                : FeatureLevel.ERASURE;
    }

    @Override
    public void check(FieldRules rules) {
        scope.check(rules);
        rules.text("reason", reason, "idBytesMax", rules.limits().idBytesMax());
    }

    @Override
    public long bytes() {
        return scope.bytes() + Sizes.of(reason) + Sizes.of(actor);
    }
}
