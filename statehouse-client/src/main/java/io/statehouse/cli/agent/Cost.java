package io.statehouse.cli.agent;

import static java.util.Objects.requireNonNullElse;

import io.statehouse.cli.output.Money;
import io.statehouse.cli.output.Plural;
import io.statehouse.proto.agent.EventContract.MetadataInfo;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.ReviewContract.FoundRun;
import io.statehouse.proto.agent.ReviewContract.RunSums;
import io.statehouse.proto.agent.RunContract;
import java.math.BigDecimal;

/** The cost of model calls, some of which may be estimated or have no price. {@code usd} includes {@code estimatedUsd}. */
record Cost(BigDecimal usd, BigDecimal estimatedUsd, long estimatedCalls, long unpricedCalls) {
    static final Cost NONE = new Cost(BigDecimal.ZERO, BigDecimal.ZERO, 0, 0);

    static Cost of(RunSums sums) {
        return new Cost(
                sums.costUsd(),
                requireNonNullElse(sums.estimatedUsd(), BigDecimal.ZERO),
                sums.estimatedCalls(),
                sums.unpricedCalls());
    }

    static Cost of(FoundRun run) {
        return new Cost(
                run.costUsd(),
                requireNonNullElse(run.estimatedUsd(), BigDecimal.ZERO),
                run.estimatedCalls(),
                run.unpricedCalls());
    }

    static Cost of(TokenTotals totals) {
        return new Cost(
                totals.costUsd(),
                requireNonNullElse(totals.estimatedUsd(), BigDecimal.ZERO),
                requireNonNullElse(totals.estimatedCalls(), 0L),
                requireNonNullElse(totals.unpricedCalls(), 0L));
    }

    static Cost of(MetadataInfo metadata) {
        String basis = metadata.extra() == null ? null : metadata.extra().get(RunContract.COST_BASIS);
        BigDecimal usd = requireNonNullElse(metadata.costUsd(), BigDecimal.ZERO);
        return new Cost(
                usd,
                "estimated".equals(basis) ? usd : BigDecimal.ZERO,
                "estimated".equals(basis) ? 1 : 0,
                "unknown".equals(basis) ? 1 : 0);
    }

    Cost plus(Cost other) {
        return new Cost(
                usd.add(other.usd),
                estimatedUsd.add(other.estimatedUsd),
                estimatedCalls + other.estimatedCalls,
                unpricedCalls + other.unpricedCalls);
    }

    /** Formats the cost. An unknown cost is never shown as zero. */
    String text() {
        BigDecimal priced = usd.subtract(estimatedUsd);
        boolean isMixed = priced.signum() > 0 && estimatedUsd.signum() > 0;
        String known = (isMixed ? Money.of(priced) + " + " + Money.of(estimatedUsd) : Money.of(usd))
                + (estimatedCalls > 0 ? " estimated" : "");
        if (unpricedCalls == 0) {
            return known;
        }
        return usd.signum() == 0
                ? "unknown cost"
                : known + " + " + Plural.of(unpricedCalls, "call") + " of unknown cost";
    }
}
