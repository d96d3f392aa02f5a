package io.statehouse.cli.agent;

import static java.util.Objects.requireNonNullElse;

import io.statehouse.cli.output.Money;
import io.statehouse.cli.output.Plural;
import io.statehouse.proto.agent.EventContract.MetadataInfo;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.RunContract;
import java.math.BigDecimal;

/** The cost of model calls, some of which may be estimated or have no price. */
record Cost(BigDecimal usd, long estimatedCalls, long unpricedCalls) {
    static final Cost NONE = new Cost(BigDecimal.ZERO, 0, 0);

    static Cost of(TokenTotals totals) {
        return new Cost(
                totals.costUsd(),
                requireNonNullElse(totals.estimatedCalls(), 0L),
                requireNonNullElse(totals.unpricedCalls(), 0L));
    }

    static Cost of(MetadataInfo metadata) {
        String basis = metadata.extra() == null ? null : metadata.extra().get(RunContract.COST_BASIS);
        return new Cost(
                requireNonNullElse(metadata.costUsd(), BigDecimal.ZERO),
                "estimated".equals(basis) ? 1 : 0,
                "unknown".equals(basis) ? 1 : 0);
    }

    Cost plus(Cost other) {
        return new Cost(usd.add(other.usd), estimatedCalls + other.estimatedCalls, unpricedCalls + other.unpricedCalls);
    }

    /** Formats the cost. An unknown cost is never shown as zero. */
    String text() {
        String known = Money.of(usd) + (estimatedCalls > 0 ? " estimated" : "");
        if (unpricedCalls == 0) {
            return known;
        }
        return usd.signum() == 0
                ? "unknown cost"
                : known + " + " + Plural.of(unpricedCalls, "call") + " of unknown cost";
    }
}
