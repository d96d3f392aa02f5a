package io.statehouse.cluster.browser;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records one run through the agent methods, as a client's recorder does. Its events have the keys RUN/0, RUN/1 and so on. */
final class RecordedTurn {
    static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    private final AgentClient agents;
    private final String session;
    private final String run;
    private int events;

    RecordedTurn(AgentClient agents, String session, String run, String user, String question) {
        this.agents = agents;
        this.session = session;
        this.run = run;
        var start = Map.of("agent", "support", "worker", "w", "lease_ms", 3_600_000, "labels", Map.of("user", user));
        var fence = Map.of("id", run, "invocation", run, "start", start);
        var first = event("user_message", Map.of("message", message("user", question)), Map.of());
        agents.execute(
                "events.record", Map.of("session_id", session, "create", Map.of(), "run", fence, "events", first));
    }

    RecordedTurn answer(String text, String usd) {
        var usage = Map.of(
                "model",
                "small",
                "tokens_in",
                900,
                "tokens_out",
                100,
                "cost_usd",
                new BigDecimal(usd),
                "duration_ms",
                40);
        return add("llm_response", Map.of("message", message("assistant", text)), usage);
    }

    RecordedTurn call(String tool, String status, String... commits) {
        add("tool_called", Map.of("call_id", tool, "name", tool), Map.of("tool_name", tool));
        var result = Map.of("call_id", tool, "result", "done", "status", status, "commits", List.of(commits));
        return add("tool_result", result, Map.of("tool_name", tool, "duration_ms", 20));
    }

    RecordedTurn askSubagent(String text) {
        return add(
                "user_message",
                Map.of("agent", "researcher", "parent", "tool/d/0", "message", message("user", text)),
                Map.of());
    }

    void requestApproval(String arguments) {
        agents.execute(
                "guard.begin",
                Json.parse("""
            {"session_id": "%s", "run": {"id": "%s", "invocation": "%2$s"}, "agent": "support", "step": "tool/d/0",
             "call_id": "c", "tool": "refund", "holder": "h", "id": "refund@1", "input": %s, "digest": "d", "given": "d",
             "approval": true, "approval_ttl_ms": 3600000, "claim_ms": 1000, "keep_ms": 1000, "settle_after_ms": 0,
             "can_reconcile": false}
            """.formatted(session, run, arguments)).toMap());
    }

    void end(String status) {
        agents.execute("runs.release", Map.of("session_id", session, "id", run, "invocation", run, "status", status));
    }

    private RecordedTurn add(String type, Map<String, ?> fields, Map<String, ?> metadata) {
        agents.execute("events.record", Map.of("session_id", session, "events", event(type, fields, metadata)));
        return this;
    }

    private List<Object> event(String type, Map<String, ?> fields, Map<String, ?> metadata) {
        String key = run + "/" + events++;
        Map<String, Object> payload =
                new HashMap<>(Map.of("v", 1, "key", key, "agent", "support", "run", run, "trace_id", TRACE));
        payload.putAll(fields);
        return List.of(Map.of("key", key, "type", type, "payload", payload, "metadata", metadata));
    }

    private static Map<String, ?> message(String role, String text) {
        return Map.of("role", role, "parts", List.of(Map.of("type", "text", "content", text)));
    }
}
