package io.statehouse.cluster.check.agent;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call to the agent layer, with its parameters and response.
 *
 * @param answer null if there was no response, or it was not a JSON object
 */
record AgentCall(
        Call call,
        String method,
        JsonMembers params,
        @Nullable JsonMembers answer) {

    /** Returns a workload's calls to the agent layer, in start order. */
    static List<AgentCall> of(History history, Load load) {
        return history.callsOf(load).flatMap(call -> of(call).stream()).toList();
    }

    private static List<AgentCall> of(Call call) {
        JsonMembers answer = call.isOk() && call.response() instanceof Response.Answered answered
                ? JsonMembers.parseObject(answered.json())
                : null;
        if (call.request() instanceof Request.Execute execute) {
            return List.of(new AgentCall(call, execute.method(), JsonMembers.parse(execute.params()), answer));
        }
        return call.request() instanceof Request.Query query
                ? List.of(new AgentCall(call, query.method(), JsonMembers.parse(query.params()), answer))
                : List.of();
    }

    JsonMembers answerOrThrow() {
        return Objects.requireNonNull(answer, "a call without an answer");
    }

    boolean isBefore(AgentCall other) {
        return call.isBefore(other.call);
    }

    /**
     * Picks the more informative of two attempts with one id. A retry may be refused because the first one succeeded.
     */
    AgentCall or(AgentCall again) {
        return call.isOk() || again.call.outcome() == Outcome.FAIL ? this : again;
    }

    /** Returns whether the call took effect. If its outcome is unknown, a later observation decides. */
    boolean isDone(boolean isSeen) {
        return call.isOk() || (isSeen && call.outcome() == Outcome.UNKNOWN);
    }

    /** Returns the unique number that identifies an appended event or a tool output. */
    static long mark(JsonMembers members, String name) {
        return members.object(name).number("n");
    }

    static boolean hasNumber(JsonMembers members, String name) {
        return members.has(name) && members.node(name) instanceof JsonNumber;
    }

    static boolean hasObject(JsonMembers members, String name) {
        return members.has(name) && members.node(name) instanceof JsonObject;
    }

    static String text(AgentCall... calls) {
        return CallText.of(List.of(calls).stream().map(AgentCall::call).toList());
    }
}
