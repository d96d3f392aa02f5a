package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.Wire.Closed;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Storing and reading the reports of reruns. A report is kept for 90 days, and a case no longer than its session. */
public final class RerunContract {
    public static final AgentMethod<SaveRerun, SavedRerun> SAVE =
            AgentMethod.of("reruns.save", Access.WRITER, SaveRerun.class, SavedRerun.class);
    public static final AgentMethod<ListReruns, RerunPage> LIST =
            AgentMethod.of("reruns.list", Access.READER, ListReruns.class, RerunPage.class);
    public static final AgentMethod<GetRerun, RerunCasePage> GET =
            AgentMethod.of("reruns.get", Access.READER, GetRerun.class, RerunCasePage.class);

    private RerunContract() {}

    /** The source of a rerun's model responses. */
    public enum RerunModel implements Word {
        RECORDED,
        LIVE
    }

    /** The number of finished cases with each status. */
    @Closed
    public record RerunCounts(
            @Omitted @Nullable Long same,
            @Omitted @Nullable Long minor,
            @Omitted @Nullable Long different,
            @Omitted @Nullable Long failed,
            @Omitted @Nullable Long error,
            @Omitted @Nullable Long skipped) {}

    /** The part of a report that survives the erasure of its conversations. {@code id} is a version 7 UUID. */
    @Closed
    public record RerunHeader(
            String id,
            @Nullable String name,
            RerunModel model,
            long conversations,
            long repeats,
            RerunCounts counts,
            BigDecimal costUsd) {}

    /** One rerun of a session. {@code event_key} names a recorded event, which a new session with the same id lacks. */
    @Closed
    public record NewRerunCase(
            @Max(999_999_999) long number,
            @NotEmpty String sessionId,
            @NotEmpty String eventKey,
            Map<String, RawJson> result) {}

    /** Creates or replaces a report's header, and optionally one of its cases. */
    public record SaveRerun(RerunHeader report, @Nullable NewRerunCase entry) {}

    /** {@code is_stored} is false if the case's session no longer exists. */
    public record SavedRerun(boolean isStored) {}

    /** Lists reports, newest first; 50 by default. */
    public record ListReruns(
            @Max(1_000) @Nullable Long limit, @Nullable String cursor) {}

    /** A stored header. */
    public record RerunInfo(@Inline RerunHeader header, String updatedAt) {}

    /** A page of reports; {@code cursor} is null after the last. */
    public record RerunPage(
            List<RerunInfo> reports, @Nullable String cursor) {}

    /** Reads a report's cases in order; 200 by default. */
    public record GetRerun(
            String id,
            @Max(1_000) @Nullable Long limit,
            @Nullable String cursor) {}

    /** A stored case. */
    public record RerunCase(long number, String sessionId, Map<String, RawJson> result) {}

    /** A page of cases, which may be short; {@code cursor} is null after the last. */
    public record RerunCasePage(
            RerunInfo report,
            List<RerunCase> cases,
            @Nullable String cursor) {}
}
