package io.statehouse.examples;

import static io.statehouse.examples.ExampleEnvironment.say;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides where to buy 200 sensors, and leaves a history to explore: the values behind the decision, a failed tool call, and a
 * price that changed right after the decision.
 *
 * <p>Each decision is committed with the values that its transaction read. After a restart, the agent resumes at the first step
 * that has not committed.
 */
public final class PurchaseAgent {
    private static final String AGENT = "purchase-agent";
    private static final String PRICES = "price-feed";
    private static final String ORDERS = "order-desk";

    /**
     * A step that writes one key.
     *
     * @param reads the keys that the step depends on, each as AGENT KEY
     */
    private record Step(String agent, String key, String value, List<String> reads) {
        static Step of(String agent, String key, String value, String... reads) {
            return new Step(agent, key, value, List.of(reads));
        }
    }

    private static final List<Step> STEPS = List.of(
            Step.of(AGENT, "goal", "{\"buy\": \"sensor S-40\", \"pieces\": 200, \"budget\": 5000.00}"),
            Step.of(PRICES, "northwind/S-40", "{\"unit\": 24.90, \"currency\": \"EUR\"}"),
            Step.of(PRICES, "acme/S-40", "{\"unit\": 22.50, \"currency\": \"EUR\"}"),
            Step.of(
                    AGENT,
                    "plan",
                    "{\"next\": \"ask for stock\", \"open\": [\"acme\", \"northwind\"]}",
                    AGENT + " goal"),
            Step.of(
                    AGENT,
                    "tool/stock",
                    "{\"status\": \"failed\", \"supplier\": \"acme\", \"error\": \"no answer within 30 s\"}"),
            Step.of(AGENT, "memory/short", "[\"northwind has 340\", \"acme does not answer\"]", AGENT + " tool/stock"),
            Step.of(
                    AGENT,
                    "decision",
                    "{\"supplier\": \"northwind\", \"pieces\": 200, \"total\": 4980.00, \"reason\": \"acme's stock is"
                            + " unknown\", \"evidence\": [\"northwind/S-40\", \"tool/stock\"], \"ask_again\": true,"
                            + " \"confidence\": 0.62}",
                    AGENT + " goal",
                    PRICES + " northwind/S-40",
                    AGENT + " tool/stock"),
            Step.of(AGENT, "note/ask-acme-again", "\"before anything is ordered\""),
            Step.of(AGENT, "tool/stock", "{\"status\": \"ok\", \"supplier\": \"acme\", \"pieces\": 210}"),
            Step.of(AGENT, "memory/short", "[\"northwind has 340\", \"acme has 210\"]", AGENT + " tool/stock"),
            Step.of(AGENT, "plan", "{\"next\": \"decide\", \"open\": []}", AGENT + " memory/short"),
            Step.of(
                    AGENT,
                    "decision",
                    "{\"supplier\": \"acme\", \"pieces\": 200, \"total\": 4500.00, \"reason\": \"cheaper, and in"
                            + " stock\", \"evidence\": [\"northwind/S-40\", \"tool/stock\", \"acme/S-40\"],"
                            + " \"confidence\": 0.94}",
                    PRICES + " acme/S-40",
                    AGENT + " tool/stock",
                    AGENT + " goal"),
            Step.of(ORDERS, "order/1007", "{\"supplier\": \"acme\", \"total\": 4500.00}", AGENT + " decision"),
            // The price changes after the decision, which was correct for the values that it read.
            Step.of(PRICES, "acme/S-40", "{\"unit\": 27.80, \"currency\": \"EUR\"}"),
            Step.of(
                    ORDERS,
                    "order/1007",
                    "{\"supplier\": \"acme\", \"total\": 5560.00, \"status\": \"over budget\"}",
                    PRICES + " acme/S-40",
                    AGENT + " decision"),
            Step.of(AGENT, "plan", "{\"next\": \"ask a person\", \"open\": [\"order/1007\"]}", ORDERS + " order/1007"));

    private final StatehouseClient client;
    private final AgentClient agents;
    private final String session;

    /** The prefix of this session's transaction ids. Without tokens, ids must be unique across namespaces. */
    private final String ids;

    private PurchaseAgent(StatehouseClient client, String session) {
        this.client = client;
        this.agents = client.agentLayer();
        this.session = session;
        this.ids = ExampleEnvironment.namespace() + "/" + session + "/";
    }

    /** Runs the example. The argument is the session name. */
    public static void main(String[] args) {
        try (StatehouseClient client = ExampleEnvironment.connect()) {
            new PurchaseAgent(client, args.length > 0 ? args[0] : "purchase").run();
        }
    }

    private void run() {
        EventLog log = open();
        long events = log.count();
        Map<String, Long> written = new HashMap<>();
        int own = 0;
        for (Step step : STEPS) {
            long version = written.merge(step.agent() + " " + step.key(), 1L, Long::sum);
            if (client.get(step.agent(), step.key()).version() < version) {
                ExampleEnvironment.pause();
                write(step);
                say(step.agent() + " wrote " + step.key());
            }
            if (step.agent().equals(AGENT) && own++ >= events) {
                note(log, own - 1, step);
            }
        }
        say("finished: " + STEPS.size() + " steps");
    }

    /** Runs a step in a transaction, which records its reads with the commit. */
    private void write(Step step) {
        client.transact(tx -> {
            step.reads().stream().map(read -> read.split(" ", 2)).forEach(read -> tx.get(read[0], read[1]));
            tx.put(step.agent(), step.key(), Json.parse(step.value())).actor(step.agent());
            return tx.label("step", step.key().replaceFirst("/.*", ""));
        });
    }

    private EventLog open() {
        if (!EventLog.exists(agents, session)) {
            begin();
        }
        return new EventLog(agents, session);
    }

    /**
     * Creates a user session with a goal and its tool executions, and then the event session. Each call has a fixed transaction
     * id, so it is safe to repeat after a crash.
     */
    private void begin() {
        String user = idOf("user", "create_user", Map.of("username", "ines"));
        String owner = idOf("session", "create_session", Map.of("user_id", user));
        Map<String, String> of = Map.of("user_id", user, "session_id", owner);
        String goal = idOf("goal", "create_goal", with(of, Map.of("title", "Buy 200 sensors")));
        execution(with(of, Map.of("goal_id", goal)), "1", "failed", "no answer within 30 s");
        execution(with(of, Map.of("goal_id", goal)), "2", "completed", null);
        Map<String, ?> begun = Map.of("goal", Map.of("id", goal, "status", "in_progress"));
        agents.execute(ids + "goal begun", "update_goal", begun);
        agents.execute(
                ids + "events",
                "events.create_session",
                Map.of(
                        "id",
                        session,
                        "name",
                        "Buy 200 sensors",
                        "labels",
                        Map.of("session_id", owner, "agent", AGENT)));
    }

    private void execution(Map<String, ?> of, String number, String status, @Nullable String error) {
        Map<String, ?> asked = Map.of("tool_name", "stock", "tool_input", Map.of("supplier", "acme", "try", number));
        String id = idOf("tool " + number, "create_tool_execution", with(of, asked));
        Map<String, Object> outcome = new HashMap<>(Map.of("id", id, "status", status));
        outcome.put(error == null ? "output" : "error", error == null ? Map.of("pieces", 210) : error);
        agents.execute(ids + "outcome " + number, "update_tool_execution", Map.of("execution", outcome));
    }

    private String idOf(String what, String method, Map<String, ?> params) {
        Json made = agents.execute(ids + what, method, params);
        return String.valueOf(Objects.requireNonNull(made.toMap().get("id")));
    }

    private static Map<String, Object> with(Map<String, ?> some, Map<String, ?> more) {
        Map<String, Object> all = new HashMap<>(some);
        all.putAll(more);
        return all;
    }

    private static void note(EventLog log, long after, Step step) {
        Json value = Json.parse(step.value());
        if (step.key().equals("goal")) {
            log.append(after, "user_message", Map.of("content", "Buy 200 sensors for at most 5000 EUR"), Map.of());
        } else if (step.key().startsWith("tool/")) {
            boolean isFailed = step.value().contains("failed");
            Map<String, ?> call = Map.of("tool_name", "stock", "duration_ms", isFailed ? 30_000 : 812);
            log.append(after, isFailed ? "error" : "tool_result", value.toMap(), Map.of("metadata", call));
        } else if (step.key().equals("decision") || step.key().equals("plan")) {
            Map<String, ?> call = Map.of(
                    "model",
                    "stub",
                    "tokens_in",
                    5_000 + 700 * after,
                    "tokens_out",
                    180,
                    "cost_usd",
                    Json.parse("0.0180"));
            log.append(after, "llm_response", value.toMap(), Map.of("metadata", call));
        } else {
            log.append(after, "state_updated", Map.of("key", step.key()), Map.of());
        }
    }
}
