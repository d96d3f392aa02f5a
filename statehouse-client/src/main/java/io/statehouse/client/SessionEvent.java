package io.statehouse.client;

import static java.util.Objects.requireNonNullElse;

import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.EventContract.MetadataInfo;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;

/**
 * An event in an event session.
 *
 * @param sessionId the session ID
 * @param sequenceNumber the event's position in the session, numbered consecutively from 1
 * @param type the event type, such as {@code user_message}, {@code tool_called} or {@code llm_response}; custom types
 *     are allowed
 * @param payload any JSON value
 * @param timestamp the server's time when the event was appended, unless it was imported with its own timestamp
 * @param metadata the usage and attribution data
 */
public record SessionEvent(
        String sessionId, long sequenceNumber, String type, Json payload, Instant timestamp, Metadata metadata) {
    static SessionEvent of(EventInfo event) {
        MetadataInfo metadata =
                AgentJson.parse(MetadataInfo.class, event.metadata().text());
        return new SessionEvent(
                event.sessionId(),
                event.sequenceNumber(),
                event.type(),
                Json.ofResult(event.payload()),
                Instant.parse(event.timestamp()),
                new Metadata(
                        requireNonNullElse(metadata.workerId(), ""), requireNonNullElse(metadata.tokensIn(), 0L),
                        requireNonNullElse(metadata.tokensOut(), 0L), requireNonNullElse(metadata.model(), ""),
                        requireNonNullElse(metadata.toolName(), ""), requireNonNullElse(metadata.durationMs(), 0L),
                        requireNonNullElse(metadata.costUsd(), BigDecimal.ZERO),
                                requireNonNullElse(metadata.extra(), Map.of())));
    }

    /**
     * The usage and attribution data of an event. Fields that were not supplied are empty or 0.
     *
     * @param workerId the worker that produced the event
     * @param tokensIn the number of input tokens
     * @param tokensOut the number of output tokens
     * @param model the model's name
     * @param toolName the tool's name
     * @param durationMillis the duration, in milliseconds
     * @param costUsd the exact cost, in US dollars
     * @param extra any additional name-value pairs
     */
    public record Metadata(
            String workerId,
            long tokensIn,
            long tokensOut,
            String model,
            String toolName,
            long durationMillis,
            BigDecimal costUsd,
            Map<String, String> extra) {
        /** Creates an instance with immutable copies of the given collections. */
        public Metadata {
            extra = Map.copyOf(extra);
        }
    }
}
