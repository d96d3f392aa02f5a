package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import io.statehouse.proto.agent.Wire.As;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Appending, reading and reducing the events of a session. */
public final class EventContract {
    public static final long PAGE_EVENTS_MAX = 10_000;

    public static final AgentMethod<AppendEvent, EventInfo> APPEND =
            AgentMethod.of("events.append", Access.WRITER, AppendEvent.class, EventInfo.class);
    public static final AgentMethod<ImportEvents, None> IMPORT =
            AgentMethod.of("events.import", Access.WRITER, ImportEvents.class, None.class);
    public static final AgentMethod<ReadEvents, EventsPage> READ =
            AgentMethod.of("events.read", Access.READER, ReadEvents.class, EventsPage.class);
    public static final AgentMethod<GetState, StateInfo> STATE =
            AgentMethod.of("events.state", Access.READER, GetState.class, StateInfo.class);

    /** Returns one {@link EventTotals}, or with {@code by} an object of them by name. */
    public static final AgentMethod<GetTotals, RawJson> TOTALS = new AgentMethod<>(
            "events.totals",
            Access.READER,
            GetTotals.class,
            () -> new Shape.Raw(List.of(Shape.of(EventTotals.class), new Shape.MapOf(Shape.of(EventTotals.class)))));

    public static final AgentMethod<FoldEvents, FoldInfo> FOLD =
            AgentMethod.of("events.fold", Access.READER, FoldEvents.class, FoldInfo.class);
    public static final AgentMethod<ListReducers, List<ReducerInfo>> REDUCERS =
            AgentMethod.ofList("events.reducers", Access.READER, ListReducers.class, ReducerInfo.class);

    private EventContract() {}

    /** The grouping of a session's totals. */
    public enum TotalsBy implements Word {
        ALL,
        MODEL,
        TOOL,
        WORKER
    }

    /** Appends one event. Metadata members that the server does not know are kept as text in {@code extra}. */
    public record AppendEvent(
            @NotEmpty String sessionId,
            @NotEmpty String type,
            @Nullable RawJson payload,
            @Nullable Map<String, RawJson> metadata,
            @Nullable Long expectedSequence,
            @Nullable List<Fence> fences,
            @Nullable PayloadParts payloadParts) {}

    /** A payload above 1 MiB, as its size and the base64 hashes of its uploaded parts. */
    public record PayloadParts(long bytes, List<String> sha256) {}

    /** Adds events with their own numbers and times to a session, which the first call creates. */
    public record ImportEvents(
            ImportedSession session,
            @Nullable List<ImportedEvent> events,
            @Nullable WriterPolicy writers) {}

    /** A session to import. */
    public record ImportedSession(
            @NotEmpty String id,
            @Nullable String name,
            @Nullable Map<String, String> labels,
            String createdAt) {}

    /** An event to import. */
    public record ImportedEvent(
            long sequenceNumber, String timestamp, @Inline EventContent content) {}

    /** The contents of a new event. */
    public record EventContent(
            @NotEmpty String type,
            @Nullable RawJson payload,
            @Nullable Map<String, RawJson> metadata,
            @Nullable PayloadParts payloadParts) {}

    /** Reads a page of events. A filtered page may be empty before {@code next_seq} is null. */
    public record ReadEvents(
            @NotEmpty String id,
            @Nullable Long fromSeq,
            @Max(PAGE_EVENTS_MAX) @Nullable Long limit,
            @Nullable List<String> types,
            @Nullable String fromTime,
            @Nullable String toTime) {}

    /** Reads the totals and the latest payloads of a session. */
    public record GetState(@NotEmpty String id) {}

    /** Reads the totals of a session, now or as of the time {@code at}. */
    public record GetTotals(
            @NotEmpty String id,
            @Nullable TotalsBy by,
            @Nullable String at) {}

    /** Runs a reducer that is installed on the server. */
    public record FoldEvents(@NotEmpty String id, @NotEmpty String reducer) {}

    /** Lists the reducers that are installed on the server. */
    public record ListReducers() {}

    /** An event. With {@code payload_parts}, the payload is only a notice, and the client fetches the parts. */
    public record EventInfo(
            String sessionId,
            long sequenceNumber,
            String type,
            RawJson payload,
            String timestamp,
            @As(MetadataInfo.class) RawJson metadata,
            @Omitted @Nullable PayloadParts payloadParts) {}

    /** The usage and attribution of an event. Empty and zero members are left out. */
    public record MetadataInfo(
            @Omitted @Nullable String workerId,
            @Omitted @Nullable String model,
            @Omitted @Nullable String toolName,
            @Omitted @Nullable Long tokensIn,
            @Omitted @Nullable Long tokensOut,
            @Omitted @Nullable Long durationMs,
            @Omitted @Nullable BigDecimal costUsd,
            @Omitted @Nullable Map<String, String> extra) {}

    /** A page of events. */
    public record EventsPage(
            List<EventInfo> events, @Nullable Long nextSeq) {}

    /** The state of a session. {@code data} has the latest appended payload of each event type. */
    public record StateInfo(
            String sessionId,
            long version,
            Map<String, RawJson> data,
            @Nullable String lastEventAt,
            long eventCount,
            TokenTotals tokens,
            long toolCalls,
            long errors,
            @Omitted @Nullable Map<String, PayloadParts> dataParts) {}

    /**
     * The sums over {@code llm_request} and {@code llm_response} events, and the failed model calls of recorded runs.
     * {@code cost_usd} includes {@code estimated_usd} for {@code estimated_calls}, and nothing for {@code unpriced_calls}.
     */
    public record TokenTotals(
            BigInteger in,
            BigInteger out,
            BigDecimal costUsd,
            @Omitted @Nullable Long estimatedCalls,
            @Omitted @Nullable Long unpricedCalls,
            @Omitted @Nullable BigDecimal estimatedUsd) {
        public static final TokenTotals ZERO =
                new TokenTotals(BigInteger.ZERO, BigInteger.ZERO, BigDecimal.ZERO, null, null, null);
    }

    /** The sums over events. {@code types} counts them by type. */
    public record EventTotals(
            @Omitted @Nullable Long events,
            @Omitted @Nullable TokenTotals tokens,
            @Omitted @Nullable Long toolCalls,
            @Omitted @Nullable Long errors,
            @Omitted @Nullable BigInteger durationMs,
            @Omitted @Nullable Map<String, Long> types) {}

    /** The state that a reducer computed from the first {@code version} events. */
    public record FoldInfo(String sessionId, long version, String reducer, String reducerVersion, RawJson state) {}

    /** An installed reducer. */
    public record ReducerInfo(String name, String version) {}
}
