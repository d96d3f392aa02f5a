package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.Wire.NotEmpty;
import io.statehouse.proto.agent.Wire.Omitted;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds, which stop the tool calls and model requests of a scope: {@code agent:NAME}, {@code tool:NAME} or
 * {@code label:NAME=VALUE}. A hold applies to all timelines of its namespace.
 */
public final class HoldContract {
    /** The limit on the length of a scope, of a reason and of a person's name. */
    public static final int TEXT_CHARS_MAX = 1_024;

    public static final AgentMethod<SetHold, PlacedHold> SET =
            AgentMethod.of("holds.set", Access.OPERATOR, SetHold.class, PlacedHold.class);
    public static final AgentMethod<LiftHold, LiftedHold> LIFT =
            AgentMethod.of("holds.lift", Access.OPERATOR, LiftHold.class, LiftedHold.class);
    public static final AgentMethod<ListHolds, HoldList> LIST =
            AgentMethod.of("holds.list", Access.READER, ListHolds.class, HoldList.class);

    private HoldContract() {}

    /** Sets or replaces a hold. {@code by} defaults to the name of the caller's token. */
    public record SetHold(
            @NotEmpty String scope,
            @Nullable String reason,
            @Nullable String by) {}

    /** Lifts a hold, which makes the runs that it paused ready. */
    public record LiftHold(@NotEmpty String scope) {}

    /** Lists all holds by scope. */
    public record ListHolds() {}

    /** A hold, with the person who set it. */
    public record HoldInfo(
            String scope, @Nullable String reason, @Nullable String by, String setAt) {}

    /** A tool call with a live claim, whose side effect may still happen. */
    public record CallInFlight(
            String key,
            String tool,
            @Nullable String session,
            @Nullable String run,
            String claimedAt) {}

    /**
     * Nothing in the hold's scope is claimed after {@code commit_ts}. {@code in_flight} has its guarded calls as of that commit.
     * {@code warnings} says why the hold may not stop what it is meant to.
     */
    public record PlacedHold(
            HoldInfo hold,
            long commitTs,
            List<CallInFlight> inFlight,
            @Omitted @Nullable List<String> warnings) {}

    /** The response to {@code holds.lift}. {@code lifted} is false if the scope had no hold. */
    public record LiftedHold(boolean lifted) {}

    /** The holds of a namespace. */
    public record HoldList(List<HoldInfo> holds) {}
}
