package io.statehouse.client;

import io.statehouse.proto.agent.ReviewContract;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A run with its sums.
 *
 * @param sessionId the session ID
 * @param id the run ID
 * @param agent the agent's name
 * @param status the status, such as {@code completed}
 * @param labels the run's labels
 * @param startedAt the start time
 * @param duration the duration without pauses
 * @param modelCalls the number of model calls
 * @param toolCalls the number of tool calls
 * @param errors the number of failed calls
 * @param tokensIn the input tokens
 * @param tokensOut the output tokens
 * @param costUsd the exact cost
 * @param estimatedCalls the model calls whose cost is an estimate
 * @param unpricedCalls the model calls whose cost is unknown, and missing from {@code costUsd}
 * @param tools the names of the tools that it called
 * @param scores the latest score of each name and author
 * @param input the start of the user's message
 * @param excerpt in a text search, the text around the first match
 * @param estimatedUsd the part of {@code costUsd} that is estimated
 */
public record FoundRun(
        String sessionId,
        String id,
        String agent,
        String status,
        Map<String, String> labels,
        Instant startedAt,
        Duration duration,
        long modelCalls,
        long toolCalls,
        long errors,
        BigInteger tokensIn,
        BigInteger tokensOut,
        BigDecimal costUsd,
        long estimatedCalls,
        long unpricedCalls,
        List<String> tools,
        List<Score> scores,
        @Nullable String input,
        @Nullable String excerpt,
        BigDecimal estimatedUsd) {
    /**
     * Creates a value whose {@code estimatedUsd} is zero.
     *
     * @param sessionId the session ID
     * @param id the run ID
     * @param agent the agent's name
     * @param status the status, such as {@code completed}
     * @param labels the run's labels
     * @param startedAt the start time
     * @param duration the duration without pauses
     * @param modelCalls the number of model calls
     * @param toolCalls the number of tool calls
     * @param errors the number of failed calls
     * @param tokensIn the input tokens
     * @param tokensOut the output tokens
     * @param costUsd the exact cost
     * @param estimatedCalls the model calls whose cost is an estimate
     * @param unpricedCalls the model calls whose cost is unknown, and missing from {@code costUsd}
     * @param tools the names of the tools that it called
     * @param scores the latest score of each name and author
     * @param input the start of the user's message
     * @param excerpt in a text search, the text around the first match
     */
    public FoundRun(
            String sessionId,
            String id,
            String agent,
            String status,
            Map<String, String> labels,
            Instant startedAt,
            Duration duration,
            long modelCalls,
            long toolCalls,
            long errors,
            BigInteger tokensIn,
            BigInteger tokensOut,
            BigDecimal costUsd,
            long estimatedCalls,
            long unpricedCalls,
            List<String> tools,
            List<Score> scores,
            @Nullable String input,
            @Nullable String excerpt) {
        this(
                sessionId,
                id,
                agent,
                status,
                labels,
                startedAt,
                duration,
                modelCalls,
                toolCalls,
                errors,
                tokensIn,
                tokensOut,
                costUsd,
                estimatedCalls,
                unpricedCalls,
                tools,
                scores,
                input,
                excerpt,
                BigDecimal.ZERO);
    }

    static FoundRun of(ReviewContract.FoundRun run) {
        return new FoundRun(
                run.sessionId(),
                run.id(),
                run.agent(),
                run.status().word(),
                run.labels(),
                Instant.parse(run.startedAt()),
                Duration.ofMillis(run.durationMs()),
                run.modelCalls(),
                run.toolCalls(),
                run.errors(),
                run.tokensIn(),
                run.tokensOut(),
                run.costUsd(),
                run.estimatedCalls(),
                run.unpricedCalls(),
                run.tools(),
                run.scores().stream()
                        .map(one -> new Score(one.name(), one.value().doubleValue(), one.comment(), one.author()))
                        .toList(),
                run.input(),
                run.match() == null ? null : run.match().excerpt(),
                Objects.requireNonNullElse(run.estimatedUsd(), BigDecimal.ZERO));
    }
}
