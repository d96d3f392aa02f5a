package io.statehouse.client;

import io.statehouse.proto.agent.ReviewContract;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The sums of a period. The percentiles approximate the durations of runs, or of a model's or a tool's calls.
 *
 * @param runs the number of runs
 * @param failedRuns the number of failed runs
 * @param modelCalls the number of model calls
 * @param toolCalls the number of tool calls
 * @param errors the number of failed calls
 * @param tokensIn the input tokens
 * @param tokensOut the output tokens
 * @param costUsd the exact cost
 * @param estimatedCalls the model calls whose cost is an estimate
 * @param unpricedCalls the model calls whose cost is unknown, and missing from {@code costUsd}
 * @param p50 the median, or null if nothing has ended
 * @param p95 the 95th percentile, or null if nothing has ended
 * @param estimatedUsd the part of {@code costUsd} that is estimated
 */
public record RunSums(
        long runs,
        long failedRuns,
        long modelCalls,
        long toolCalls,
        long errors,
        BigInteger tokensIn,
        BigInteger tokensOut,
        BigDecimal costUsd,
        long estimatedCalls,
        long unpricedCalls,
        @Nullable Duration p50,
        @Nullable Duration p95,
        BigDecimal estimatedUsd) {
    /**
     * Creates a value whose {@code estimatedUsd} is zero.
     *
     * @param runs the number of runs
     * @param failedRuns the number of failed runs
     * @param modelCalls the number of model calls
     * @param toolCalls the number of tool calls
     * @param errors the number of failed calls
     * @param tokensIn the input tokens
     * @param tokensOut the output tokens
     * @param costUsd the exact cost
     * @param estimatedCalls the model calls whose cost is an estimate
     * @param unpricedCalls the model calls whose cost is unknown, and missing from {@code costUsd}
     * @param p50 the median, or null if nothing has ended
     * @param p95 the 95th percentile, or null if nothing has ended
     */
    public RunSums(
            long runs,
            long failedRuns,
            long modelCalls,
            long toolCalls,
            long errors,
            BigInteger tokensIn,
            BigInteger tokensOut,
            BigDecimal costUsd,
            long estimatedCalls,
            long unpricedCalls,
            @Nullable Duration p50,
            @Nullable Duration p95) {
        this(
                runs,
                failedRuns,
                modelCalls,
                toolCalls,
                errors,
                tokensIn,
                tokensOut,
                costUsd,
                estimatedCalls,
                unpricedCalls,
                p50,
                p95,
                BigDecimal.ZERO);
    }

    static RunSums of(ReviewContract.RunSums sums) {
        return new RunSums(
                sums.runs(),
                sums.failedRuns(),
                sums.modelCalls(),
                sums.toolCalls(),
                sums.errors(),
                sums.tokensIn(),
                sums.tokensOut(),
                sums.costUsd(),
                sums.estimatedCalls(),
                sums.unpricedCalls(),
                duration(sums.p50Ms()),
                duration(sums.p95Ms()),
                Objects.requireNonNullElse(sums.estimatedUsd(), BigDecimal.ZERO));
    }

    private static @Nullable Duration duration(@Nullable Long millis) {
        return millis == null ? null : Duration.ofMillis(millis);
    }
}
