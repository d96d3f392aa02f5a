package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.statehouse.client.Approval;
import io.statehouse.client.Budgets;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.Spend;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.node.EmbeddedStatehouse;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plays one of the {@code scenarios} in {@code clients/run-cases.json}, whose {@code about} entry defines the steps. */
final class Scenario implements AutoCloseable {
    private static final Duration SETTLE_AFTER = Duration.ofMillis(300);

    private final JsonObject given;
    private final JsonObject messages;
    private final Workers workers;
    private final StatehouseClient db;
    private final Map<String, Supplier<String>> pending = new HashMap<>();
    private String session = "s";
    private String worker = "a";
    private String pauseId = "";
    private @Nullable Run opened;
    private @Nullable Instant thrown;
    private @Nullable String hidden;
    private @Nullable String keyArgument;
    private @Nullable JsonObject asked;
    private int lookups;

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

    Scenario(EmbeddedStatehouse node, JsonObject given, JsonObject messages) {
        this.given = given;
        this.messages = messages;
        this.workers = new Workers(node, this::configure);
        this.db = workers.db;
    }

    private Recorder.Builder configure(Recorder.Builder options) {
        if (given.has("guard")) {
            options.guard("refund", guard(given.getAsJsonObject("guard")));
        }
        if (given.has("reserve")) {
            options.reserve(Trees.text(given, "reserve"));
        }
        if (hidden != null) {
            String quoted = Trees.of(hidden).toString();
            options.mask(value ->
                    Trees.json(JsonParser.parseString(Trees.of(value).toString().replace(quoted, "\"[hidden]\""))));
        }
        return options.prices((model, usage) -> new BigDecimal("0.01"));
    }

    private Guard guard(JsonObject rules) {
        Guard guard = rules.has("key")
                ? Guard.perKey(arguments -> Trees.of(arguments.json())
                        .getAsJsonObject()
                        .get(Objects.requireNonNullElse(keyArgument, Trees.text(rules, "key")))
                        .getAsString())
                : Guard.perCall();
        if (rules.has("reconcile")) {
            guard = guard.reconcile(arguments -> lookUp(rules, arguments));
        }
        if (Trees.isTrue(rules, "safe_results")) {
            guard = guard.safeError(ErrorResultException.class);
        }
        guard = guard.approval(arguments -> Trees.isTrue(rules, "approval")).safeError(Declined.class);
        return rules.has("at_limits") ? GuardTest.atLimits(guard) : guard.settleAfter(SETTLE_AFTER);
    }

    private Finding lookUp(JsonObject rules, ToolArguments arguments) {
        CallInfo call = CallInfo.current().orElseThrow();
        asked = Trees.object(
                "arguments", arguments.json(), "call_id", call.callId(), "idempotency_key", call.idempotencyKey());
        // The lookup right after the exception never counts as late, however slow the machine is.
        if (rules.has("lands")
                && lookups > 0
                && !Instant.now().isBefore(Objects.requireNonNull(thrown).plus(SETTLE_AFTER))) {
            return Finding.done(Trees.text(rules, "lands"));
        }
        List<String> answers = Trees.texts(rules, "reconcile");
        String answer = answers.get(Math.min(lookups++, answers.size() - 1));
        return switch (answer) {
            case "NOT_DONE" -> Finding.NOT_DONE;
            case "UNKNOWN" -> Finding.UNKNOWN;
            case "RAISE" -> throw new Timeout();
            default -> Finding.done(answer);
        };
    }

    void play() throws Exception {
        if (given.has("budget")) {
            db.agentLayer()
                    .budgets()
                    .set("agent:support", Budgets.Period.TOTAL, Spend.NONE.money(Trees.text(given, "budget")));
        }
        for (JsonObject step : Trees.objects(given, "steps")) {
            session = step.has("session") ? Trees.text(step, "session") : session;
            worker = step.has("worker") ? Trees.text(step, "worker") : worker;
            act(step, workers.get(worker));
            check(step, workers.get(worker));
            checkLookup(step);
        }
        checkEvents();
        if (given.has("commits")) {
            Set<Long> commits = new HashSet<>();
            try (var replay = db.replay(ReplayQuery.allAgents())) {
                replay.forEachRemaining(event -> commits.add(event.commitTs()));
            }
            assertThat(commits).hasSize(given.get("commits").getAsInt());
        }
    }

    private void checkLookup(JsonObject step) {
        if (step.get("asked") instanceof JsonObject expected) {
            var values = expected.getAsJsonArray("idempotency_key");
            String key = Digests.ofList(db.options().namespace(), values.get(0), values.get(1));
            assertThat(asked).isEqualTo(Trees.with(expected.deepCopy(), "idempotency_key", key));
        } else if (step.has("asked")) {
            assertThat(asked).isNull();
        }
        asked = null;
    }

    private void act(JsonObject step, Recorder recorder) throws Exception {
        if (step.has("restart")) {
            workers.kill(worker);
            hidden = Trees.has(step, "mask") ? Trees.text(step, "mask") : null;
            keyArgument = Trees.textOrNull(step, "key");
            opened = null;
        } else if (step.has("freeze")) {
            workers.expireLease(worker);
        } else if (step.has("respond")) {
            assertThat(Objects.requireNonNull(pending.remove(worker)).get()).isEqualTo(Trees.text(step, "respond"));
        } else if (step.has("open")) {
            boolean isResume = Trees.text(step, "open").equals("resume");
            opened = recorder.open(session, isResume ? RunOptions.DEFAULT.resuming() : RunOptions.DEFAULT);
        } else if (step.has("close")) {
            Run run = Objects.requireNonNull(opened);
            opened = null;
            if (Trees.text(step, "close").equals("failed")) {
                run.fail(new Timeout());
            } else {
                run.complete();
            }
        } else if (step.has("model")) {
            assertThat(model(run(step, recorder), step)).as(step.toString()).isEqualTo(Trees.text(step, "expect"));
        } else if (step.has("tool")) {
            tool(run(step, recorder), step);
        } else if (step.has("cancel")) {
            var _ = recorder.cancel(session, recorder.runs(session).get(0).id(), "test");
        } else if (step.has("decide")) {
            var approvals = db.agentLayer().approvals("ada");
            Approval shown = approvals.get(pauseId);
            var _ = Trees.text(step, "decide").equals("approved")
                    ? approvals.approve(shown, "ada", "checked")
                    : approvals.refuse(shown, "ada", "checked");
        } else if (step.has("reconcile")) {
            db.agentLayer().tools("ada").reconcile(pauseId, Trees.json(step.get("reconcile")));
        } else if (step.has("lookup_error")) {
            Json call = db.agentLayer().query("tools.get", Map.of("key", pauseId));
            JsonObject lookup =
                    JsonParser.parseString(call.text()).getAsJsonObject().getAsJsonObject("lookup");
            assertThat(lookup.get("error")).isEqualTo(step.get("lookup_error"));
        } else if (step.has("erase")) {
            var _ = db.erasures().erase("test", ErasureTarget.toolCall(Trees.text(step, "erase")));
        }
    }

    private Run run(JsonObject step, Recorder recorder) {
        Run run = Objects.requireNonNullElseGet(
                opened, () -> Trees.isTrue(step, "resuming") ? recorder.resume(session) : recorder.run(session));
        return run.inBranch(Trees.text(step, "branch"));
    }

    private String model(Run run, JsonObject step) {
        List<Json> sent = Trees.texts(step, "model").stream().map(this::message).toList();
        String instructions = step.has("instructions") ? Trees.text(step, "instructions") : "Be kind.";
        ModelCall call = run.modelCall(new ModelRequest("m", instructions, sent, List.of(), Json.EMPTY_OBJECT));
        Json recorded;
        try {
            recorded = call.begin();
        } catch (StatehouseException.Refused refusal) {
            return refusal.code() == RefusalCode.QUOTA_EXCEEDED ? "quota" : refusal.toString();
        }
        if (recorded != null) {
            if (step.has("content")) {
                assertThat(Trees.of(recorded)).isEqualTo(messages.get(Trees.text(step, "content")));
            }
            return "reused";
        }
        if (!Trees.has(step, "reply")) {
            call.fail(new Timeout());
            return "error";
        }
        Json reply = message(Trees.text(step, "reply"));
        var response = new ModelReply(reply, reply, "m", new Usage(100, 10, 0, 0));
        Supplier<String> finish = () -> call.finish(response) == null ? "called" : "reused";
        if (step.has("pending")) {
            pending.put(worker, finish);
            return "";
        }
        return finish.get();
    }

    private Json message(String name) {
        return Trees.json(messages.get(name));
    }

    private void tool(Run run, JsonObject step) throws Exception {
        JsonObject call = step.getAsJsonObject("tool");
        List<JsonElement> received = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        var tool = new ValidatingTool() {
            @Override
            public Json validate(Json arguments) {
                JsonObject defaults = step.get("defaults") instanceof JsonObject some ? some : new JsonObject();
                return Trees.json(
                        Trees.merge(defaults.deepCopy(), Trees.of(arguments).getAsJsonObject()));
            }

            @Override
            public Json execute(Json arguments) {
                received.add(Trees.of(arguments));
                keys.add(CallInfo.current().orElseThrow().idempotencyKey());
                thrown = Instant.now();
                return switch (Trees.text(step, "does")) {
                    case "timeout" -> throw new Timeout();
                    case "decline" -> throw new Declined();
                    case "error_result" -> throw new ErrorResultException(Json.of("not yours"));
                    default -> Json.of("sent");
                };
            }
        };
        String outcome;
        try {
            ToolResult result = run.callTool(
                    Trees.text(call, "id"), Trees.text(call, "name"), Trees.json(call.get("arguments")), tool);
            outcome = result.status().name();
            if (step.has("content")) {
                assertThat(result.content()).isEqualTo(Trees.json(step.get("content")));
            }
        } catch (RunPausedException pause) {
            pauseId = pause.id();
            outcome = pause.kind().name();
        } catch (Timeout raised) {
            outcome = "error_raised";
        }
        assertThat(outcome.toLowerCase(Locale.ROOT)).as(step.toString()).isEqualTo(Trees.text(step, "expect"));
        assertThat(received).as(step.toString()).hasSize(Trees.isTrue(step, "ran") ? 1 : 0);
        if (step.has("received")) {
            assertThat(received).containsExactly(step.get("received"));
        }
        if (step.get("idempotency_key") instanceof JsonArray parts) {
            var all = new JsonArray();
            all.add(db.options().namespace());
            all.addAll(parts);
            String key = Digests.of(all);
            if (step.has("generation")) {
                key = Digests.ofText(key + "/" + step.get("generation"));
            }
            assertThat(keys).as(step.toString()).containsExactly(key);
        }
    }

    private void check(JsonObject step, Recorder recorder) {
        if (step.has("ready")) {
            assertThat(recorder.ready()).isEqualTo(Trees.texts(step, "ready"));
        } else if (step.has("runs")) {
            assertThat(recorder.runs(session))
                    .extracting(run -> run.status().wireName())
                    .isEqualTo(Trees.texts(step, "runs"));
        } else if (step.has("approvals")) {
            JsonObject page = new AgentCalls(db).query("approval.list", Trees.object("status", "all"));
            assertThat(Trees.objects(page, "approvals"))
                    .extracting(one -> one.has("withdrawal") ? "withdrawn" : Trees.text(one, "status"))
                    .containsExactlyInAnyOrderElementsOf(Trees.texts(step, "approvals"));
        } else if (step.has("history")) {
            assertThat(missingResults(recorder.run(session), Trees.texts(step, "history")))
                    .isEqualTo(Trees.texts(step, "missing"));
        }
    }

    private List<String> missingResults(Run run, List<String> history) {
        List<JsonObject> open = new ArrayList<>();
        for (String name : history) {
            for (JsonObject part : Trees.objects(messages.getAsJsonObject(name), "parts")) {
                open.removeIf(call -> call.get("id").equals(part.get("id")));
                if (Trees.text(part, "type").equals("tool_call")) {
                    open.add(part);
                }
            }
        }
        return open.stream()
                .flatMap(call -> run.missingResult(Trees.text(call, "id"), Trees.text(call, "name")).stream())
                .map(Json::stringValue)
                .toList();
    }

    private void checkEvents() {
        List<RunEvent> events = new ArrayList<>();
        new AgentCalls(db).readEvents("s", 0, (event, stored) -> events.add(event));
        if (given.has("events")) {
            assertThat(events).extracting(event -> event.type).isEqualTo(Trees.texts(given, "events"));
        }
        if (given.has("payloads")) {
            String run = events.get(0).text("run");
            String tag = Digests.of(Trees.of(run)).substring(0, 8);
            String expected =
                    given.get("payloads").toString().replace("RUN", run).replace("TAG", tag);
            assertThat(Trees.of(events.stream().map(event -> event.payload).toList()))
                    .isEqualTo(JsonParser.parseString(expected));
        }
        if (given.has("replaces")) {
            List<RunEvent> responses = events.stream()
                    .filter(event -> event.type.equals(RunEvent.RESPONSE))
                    .toList();
            List<String> keys = responses.stream().map(RunEvent::key).toList();
            List<List<Integer>> replaced = responses.stream()
                    .map(response -> Trees.texts(response.payload, "replaces").stream()
                            .map(keys::indexOf)
                            .toList())
                    .toList();
            assertThat(Trees.of(replaced)).isEqualTo(given.get("replaces"));
        }
    }

    @Override
    public void close() {
        workers.close();
    }
}
