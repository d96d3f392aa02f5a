package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.EventContract.TokenTotals;
import io.statehouse.proto.agent.LeaseContract.LeaseGrant;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creating, listing and deleting event sessions. {@link EventContract} has their events. */
public final class SessionContract {
    public static final AgentMethod<CreateSession, SessionInfo> CREATE =
            AgentMethod.of("events.create_session", Access.WRITER, CreateSession.class, SessionInfo.class);
    public static final AgentMethod<GetSession, SessionInfo> GET =
            AgentMethod.of("events.get_session", Access.READER, GetSession.class, SessionInfo.class);
    public static final AgentMethod<ListSessions, List<SessionInfo>> LIST =
            AgentMethod.ofList("events.list_sessions", Access.READER, ListSessions.class, SessionInfo.class);
    public static final AgentMethod<ListSessionIds, SessionIdPage> IDS =
            AgentMethod.of("events.session_ids", Access.READER, ListSessionIds.class, SessionIdPage.class);
    public static final AgentMethod<OpenWriter, LeaseGrant> OPEN_WRITER =
            AgentMethod.of("events.open_writer", Access.WRITER, OpenWriter.class, LeaseGrant.class);

    /** Returns a {@link Purge} when purging, and null otherwise. */
    public static final AgentMethod<DeleteSession, RawJson> DELETE = new AgentMethod<>(
            "events.delete_session",
            Access.WRITER,
            DeleteSession.class,
            () -> new Shape.Raw(List.of(Shape.of(Purge.class), Shape.Scalar.NULL)));

    public static final AgentMethod<PruneSessions, SessionIdPage> PRUNE =
            AgentMethod.of("events.prune_sessions", Access.WRITER, PruneSessions.class, SessionIdPage.class);

    private SessionContract() {}

    /** The policy for a second writer: both may append, it is rejected, or it takes over and fences the first. */
    public enum WriterPolicy implements Word {
        APPEND,
        REJECT,
        FENCED
    }

    /** Whether a session has an open pause, has an abandoned run or ends with an {@code error} event, or neither. */
    public enum SessionStatus implements Word {
        PAUSED,
        FAILED,
        OK
    }

    /** Creates a session. Without an id, the server chooses one. */
    public record CreateSession(
            @Nullable String id,
            @Nullable String name,
            @Nullable Map<String, String> labels,
            @Nullable WriterPolicy writers) {}

    /** Reads a session without its events. */
    public record GetSession(@NotEmpty String id, @Nullable Boolean summary) {}

    /**
     * Lists the matching sessions, newest first. Labels and creation times are indexed, and the other filters scan.
     * {@code search} looks for text in ids, names and label values, ignoring case.
     */
    public record ListSessions(
            @Max(1_000) @Nullable Long limit,
            @Max(Integer.MAX_VALUE) @Nullable Long offset,
            @Nullable Map<String, String> labels,
            @Nullable String fromTime,
            @Nullable String toTime,
            @Nullable Boolean summary,
            @Nullable SessionStatus status,
            @Nullable Boolean hasErrors,
            @Nullable String search) {
        /** Creates a request that uses only the indexed filters. */
        public ListSessions(
                @Nullable Long limit,
                @Nullable Long offset,
                @Nullable Map<String, String> labels,
                @Nullable String fromTime,
                @Nullable String toTime) {
            this(limit, offset, labels, fromTime, toTime, null, null, null, null);
        }
    }

    /** Lists all session ids, oldest first. A page may be empty before {@code next} is null. */
    public record ListSessionIds(
            @Nullable Long from, @Max(1_000) @Nullable Long limit) {}

    /** Acquires the lease that makes the caller the session's only writer. */
    public record OpenWriter(
            @NotEmpty String id,
            @NotEmpty String writer,
            @Max(LeaseContract.DURATION_MAX_MS) @Nullable Long ttlMs,
            @Max(LeaseContract.DURATION_MAX_MS) @Nullable Long waitMs) {}

    /** Hides a session, or with {@code purge} deletes its events too. */
    public record DeleteSession(
            @NotEmpty String id, @Nullable Boolean purge) {}

    /** Purges idle sessions, oldest first. Repeat with {@code from} until {@code next} is null. */
    public record PruneSessions(
            long olderThanMs, @Nullable Long from, @Nullable Boolean dryRun) {}

    /**
     * An event session. It has a {@code summary} only on request. If it started again after a purge, its events are those
     * from {@code first_sequence} to {@code event_count}.
     */
    public record SessionInfo(
            String id,
            @Omitted @Nullable String name,
            String createdAt,
            String updatedAt,
            long eventCount,
            @Omitted @Nullable Map<String, String> labels,
            WriterPolicy writers,
            @Omitted @Nullable SessionSummary summary,
            @Omitted @Nullable Long firstSequence) {
        /** Creates a session that begins at 1. */
        public SessionInfo(
                String id,
                @Nullable String name,
                String createdAt,
                String updatedAt,
                long eventCount,
                @Nullable Map<String, String> labels,
                WriterPolicy writers,
                @Nullable SessionSummary summary) {
            this(id, name, createdAt, updatedAt, eventCount, labels, writers, summary, null);
        }
    }

    /** The status and totals of a session. */
    public record SessionSummary(
            SessionStatus status,
            @Nullable String lastEventType,
            long pauses,
            TokenTotals tokens,
            long toolCalls,
            long errors) {}

    /** A page of session ids. */
    public record SessionIdPage(List<String> ids, @Nullable Long next) {}

    /** The progress of a purge. Repeat the call until {@code purged} is true. */
    public record Purge(boolean purged) {}
}
