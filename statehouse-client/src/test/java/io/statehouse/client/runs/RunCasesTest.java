package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.statehouse.client.Approval;
import io.statehouse.client.Budgets;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.Spend;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.node.EmbeddedStatehouse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The cases that the Python, TypeScript and Java clients share for recorded runs. */
class RunCasesTest {
    private static final JsonObject CASES = load();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private static EmbeddedStatehouse node;
    private static StatehouseClient client;

    @BeforeAll
    static void start() {
        node = EmbeddedStatehouse.inMemory();
        client = StatehouseClient.connect(ClientOptions.of(node.address()).callTimeout(Duration.ofMinutes(1)));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void digests() {
        for (JsonObject one : Trees.objects(CASES, "digests")) {
            JsonElement value = JsonParser.parseString(Trees.text(one, "json"));
            assertThat(Digests.canonical(value)).isEqualTo(Trees.text(one, "canonical"));
            assertThat(Digests.of(value)).isEqualTo(Trees.text(one, "digest"));
        }
    }

    @Test
    void masking() {
        for (JsonObject one : Trees.objects(CASES, "masking")) {
            String text = String.join("", texts(one, "parts"));
            assertThat(Secrets.mask(Json.of(Map.of("a", List.of(text)))))
                    .isEqualTo(Json.of(Map.of("a", List.of(one.has("masked") ? Trees.text(one, "masked") : text))));
        }
    }

    @Test
    void deltas() {
        for (JsonObject one : Trees.objects(CASES, "deltas")) {
            List<String> request = texts(one, "request");
            Delta delta = Delta.of(texts(one, "base"), request, Trees.isTrue(one, "last_is_new"));
            List<String> roles = request.stream()
                    .map(name -> name.matches("[A-Z]") ? "user" : "tool")
                    .toList();

            assertThat(delta.pieces().toString()).isEqualTo(one.get("input").toString());
            assertThat(Delta.expand(texts(one, "base"), delta.pieces())).isEqualTo(request);
            assertThat(Trees.of(delta.userInput(roles)).toString())
                    .isEqualTo(one.get("users").toString());
        }
    }

    @TestFactory
    Stream<DynamicTest> scenarios() {
        return Trees.objects(CASES, "scenarios").stream()
                .map(one -> DynamicTest.dynamicTest(Trees.text(one, "name"), () -> new Scenario(one).play()));
    }

    private static final class Timeout extends RuntimeException {
        Timeout() {
            super("no response");
        }
    }

    private static final class Declined extends RuntimeException {
        Declined() {
            super("declined");
        }
    }

    private static final class Scenario {
        private final StatehouseClient db = client.inNamespace("case-" + NAMESPACES.incrementAndGet());
        private final JsonObject given;
        private final Recorder.Builder options;
        private final Map<String, Recorder> workers = new HashMap<>();
        private String session = "s";
        private String worker = "a";
        private String pauseId = "";
        private int decisions;

        Scenario(JsonObject given) {
            this.given = given;
            options = Recorder.builder(db, "support").prices((model, usage) -> new BigDecimal("0.01"));
            if (given.has("guard")) {
                options.guard("refund", guard(given.getAsJsonObject("guard")));
            }
            if (given.has("budget")) {
                options.reserve(Trees.text(given, "reserve"));
                db.agentLayer()
                        .budgets()
                        .set("agent:support", Budgets.Period.TOTAL, Spend.NONE.money(Trees.text(given, "budget")));
            }
        }

        private static Guard guard(JsonObject given) {
            Guard guard = given.has("key")
                    ? Guard.perKey(arguments -> arguments.text(Trees.text(given, "key")))
                    : Guard.perCall();
            if (given.has("reconcile")) {
                Iterator<String> findings = texts(given, "reconcile").iterator();
                guard = guard.reconcile(arguments -> {
                    String finding = findings.next();
                    return finding.equals("NOT_DONE") ? Finding.NOT_DONE : Finding.done(finding);
                });
            }
            return guard.approval(arguments -> Trees.isTrue(given, "approval"))
                    .safeError(Declined.class)
                    .settleAfter(Duration.ofMillis(10));
        }

        void play() throws Exception {
            for (JsonObject step : Trees.objects(given, "steps")) {
                step(step);
            }
            List<RunEvent> events = new ArrayList<>();
            new AgentCalls(db).readEvents("s", 0, (event, stored) -> events.add(event));
            assertThat(events).extracting(event -> event.type).isEqualTo(texts(given, "events"));
            if (given.has("payloads")) {
                assertThat(events).extracting(event -> event.payload).isEqualTo(Trees.objects(given, "payloads"));
            }
            if (given.has("commits")) {
                Set<Long> commits = new HashSet<>();
                try (var replay = db.replay(ReplayQuery.allAgents())) {
                    replay.forEachRemaining(event -> commits.add(event.commitTs()));
                }
                assertThat(commits).hasSize(given.get("commits").getAsInt() + decisions);
            }
        }

        private void step(JsonObject step) throws Exception {
            session = step.has("session") ? Trees.text(step, "session") : session;
            worker = step.has("worker") ? Trees.text(step, "worker") : worker;
            Recorder recorder = workers.computeIfAbsent(worker, name -> options.build());
            Run run = Trees.isTrue(step, "resuming") ? recorder.resume(session) : recorder.run(session);
            if (step.has("restart")) {
                workers.remove(worker);
            } else if (step.has("model")) {
                assertThat(model(run, step)).as(step.toString()).isEqualTo(Trees.text(step, "expect"));
            } else if (step.has("tool")) {
                tool(run, step);
            } else if (step.has("ready")) {
                assertThat(recorder.ready()).isEqualTo(texts(step, "ready"));
            } else if (step.has("decide")) {
                var approvals = db.agentLayer().approvals("ada");
                Approval shown = approvals.get(pauseId);
                var unused = Trees.text(step, "decide").equals("approved")
                        ? approvals.approve(shown, "ada", "checked")
                        : approvals.refuse(shown, "ada", "checked");
                decisions++;
            } else if (step.has("reconcile")) {
                db.agentLayer().tools("ada").reconcile(pauseId, Trees.json(step.get("reconcile")));
            } else if (step.has("erase")) {
                var unused = db.erasures().erase("test", ErasureTarget.toolCall(Trees.text(step, "erase")));
            }
        }

        private static String model(Run run, JsonObject step) {
            List<Json> messages =
                    texts(step, "model").stream().map(Scenario::message).toList();
            ModelCall call = run.modelCall(new ModelRequest("m", "Be kind.", messages, List.of(), Json.EMPTY_OBJECT));
            try {
                if (call.begin() != null) {
                    return "reused";
                }
            } catch (StatehouseException.Refused refusal) {
                return refusal.code() == RefusalCode.QUOTA_EXCEEDED ? "quota" : refusal.toString();
            }
            if (!Trees.has(step, "reply")) {
                call.fail(new Timeout());
                return "error";
            }
            Json reply = message(Trees.text(step, "reply"));
            return call.finish(new ModelReply(reply, reply, "m", new Usage(100, 10, 0, 0))) == null
                    ? "called"
                    : "reused";
        }

        private static Json message(String name) {
            return Trees.json(CASES.getAsJsonObject("messages").get(name));
        }

        private void tool(Run run, JsonObject step) throws Exception {
            JsonObject call = step.getAsJsonObject("tool");
            var entered = new AtomicInteger();
            Callable<Json> tool = () -> {
                entered.incrementAndGet();
                return switch (Trees.text(step, "does")) {
                    case "timeout" -> throw new Timeout();
                    case "decline" -> throw new Declined();
                    default -> Json.of("sent");
                };
            };
            String outcome;
            try {
                ToolResult result = run.callTool(
                        Trees.text(call, "id"),
                        Trees.text(call, "name"),
                        Trees.json(call.get("arguments")),
                        arguments -> {},
                        tool);
                outcome = result.status().name();
                if (step.has("content")) {
                    assertThat(result.content()).isEqualTo(Trees.json(step.get("content")));
                }
            } catch (RunPausedException pause) {
                pauseId = pause.id();
                outcome = pause.kind().name();
            } catch (Timeout thrown) {
                outcome = "error_raised";
            }
            assertThat(outcome.toLowerCase(Locale.ROOT)).as(step.toString()).isEqualTo(Trees.text(step, "expect"));
            assertThat(entered).as(step.toString()).hasValue(Trees.isTrue(step, "ran") ? 1 : 0);
        }
    }

    private static List<String> texts(JsonObject object, String name) {
        return object.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static JsonObject load() {
        try {
            return JsonParser.parseString(Files.readString(Path.of("../clients/run-cases.json")))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
