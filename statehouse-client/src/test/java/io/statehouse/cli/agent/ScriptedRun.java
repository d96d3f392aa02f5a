package io.statehouse.cli.agent;

import io.statehouse.client.AgentClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One attempt of a run with one guarded call of {@code refund}, made directly through the agent methods. */
public record ScriptedRun(AgentClient agents, String session, String id) {
    private static final String STEP = "tool/d/0";
    private static final long HOUR_MS = 3_600_000;

    /** Starts the run for a user, whose name is also its context. */
    public void start(String user, String text) {
        Map<String, ?> start = Map.of(
                "agent",
                "support",
                "labels",
                Map.of("user", user),
                "context",
                Map.of("customer", user),
                "worker",
                "worker of " + id,
                "lease_ms",
                HOUR_MS);
        Map<String, ?> message = Map.of("role", "user", "parts", List.of(Map.of("type", "text", "content", text)));
        Map<String, ?> payload = Map.of("v", 1, "key", "user/" + id, "agent", "support", "run", id, "message", message);
        agents.execute(
                "events.record",
                Map.of(
                        "session_id", session,
                        "create", Map.of(),
                        "events", List.of(Map.of("key", "user/" + id, "type", "user_message", "payload", payload)),
                        "run", Map.of("id", id, "invocation", id, "start", start)));
    }

    /** Returns the verdict on the call, given the parameters that differ from the defaults. */
    public Map<String, ?> begin(Map<String, ?> overrides) {
        Map<String, Object> params = call();
        params.putAll(Map.of(
                "tool",
                "refund",
                "holder",
                "h",
                "id",
                "refund@" + session,
                "input",
                Map.of(),
                "digest",
                "d",
                "given",
                "d"));
        params.putAll(Map.of("approval", false, "approval_ttl_ms", HOUR_MS, "claim_ms", HOUR_MS, "keep_ms", HOUR_MS));
        params.putAll(Map.of("settle_after_ms", 0, "can_reconcile", false));
        params.putAll(overrides);
        return agents.execute("guard.begin", params).toMap();
    }

    public void finish(Map<String, ?> verdict, String outcome, String output) {
        Map<String, Object> params = call();
        params.put("key", Objects.requireNonNull(verdict.get("key")));
        params.put("claim", Objects.requireNonNull(verdict.get("claim")));
        params.putAll(Map.of("outcome", outcome, "output", output));
        agents.execute("guard.finish", params);
    }

    /** Pays in this run, which fails, and makes another call in the next. Returns the id of the question that this raises. */
    public String askAboutRepetition() {
        start("ada", "Refund me");
        finish(begin(recorded(STEP, "order A")), "succeeded", "receipt 7");
        release("failed");
        var next = new ScriptedRun(agents, session, id + "-next");
        next.start("ada", "Try again");
        return String.valueOf(
                next.begin(next.recorded("tool/e/0", "the order A")).get("id"));
    }

    private Map<String, ?> recorded(String step, String memo) {
        Map<String, ?> input = Map.of("memo", memo);
        Map<String, ?> payload = Map.of("key", step + "/called", "run", id, "name", "refund", "arguments", input);
        Map<String, ?> event = Map.of("key", step + "/called", "type", "tool_called", "payload", payload);
        Map<String, ?> record = Map.of("session_id", session, "events", List.of(event));
        return Map.of("step", step, "id", "refund@" + id, "input", input, "given", memo, "record", record);
    }

    /** Lets the worker's lease expire, on a node whose clock advances with each commit. */
    public void crash() {
        agents.execute("runs.heartbeat", Map.of("worker", "worker of " + id, "lease_ms", 1));
        passSeconds(1);
    }

    /** Resumes and crashes an abandoned run until it is parked. */
    public void park() {
        for (String attempt : List.of("second", "third")) {
            agents.execute(
                    "runs.acquire",
                    Map.of(
                            "session_id",
                            session,
                            "id",
                            id,
                            "mode",
                            "resume",
                            "worker",
                            attempt,
                            "invocation",
                            attempt,
                            "lease_ms",
                            1));
            passSeconds(1);
        }
    }

    public void passSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) {
            agents.execute("runs.heartbeat", Map.of("worker", "clock", "lease_ms", HOUR_MS));
        }
    }

    public void release(String status) {
        agents.execute("runs.release", Map.of("session_id", session, "id", id, "invocation", id, "status", status));
    }

    private Map<String, Object> call() {
        return new HashMap<>(Map.of(
                "session_id",
                session,
                "run",
                Map.of("id", id, "invocation", id),
                "agent",
                "support",
                "step",
                STEP,
                "call_id",
                "c"));
    }
}
