package io.statehouse.springai.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Finding;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunCancelledException;
import io.statehouse.client.runs.RunFollower;
import io.statehouse.client.runs.RunHandedBackException;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.ServeOptions;
import io.statehouse.springai.ChatWorker;
import io.statehouse.springai.StatehouseRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.client.advisor.ToolCallingAdvisor;
import org.springframework.ai.chat.memory.ChatMemory;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.tool.annotation.Tool;

/** Plays a case of {@code conversations} or {@code recovery} in {@code clients/run-cases.json}, whose {@code about} entry defines the steps. */
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
final class Conversation implements AutoCloseable {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** How the application uses its chat client. */
    enum Style {
        CALL,
        STREAM,
        /** The chat memory is inside the tool loop, so it stores tool calls and results too. */
        MEMORY_IN_LOOP
    }

    private record End(String kind, String answer) {}

    private final ClientOptions options;
    private final JsonObject given;
    private final Style style;
    private final StatehouseClient db;
    private final PlanningModel model = new PlanningModel();
    private final ChatMemory memory =
            MessageWindowChatMemory.builder().maxMessages(100).build();
    private final List<Worker> workers = new ArrayList<>();
    private final List<String> bank = new CopyOnWriteArrayList<>();
    private final Map<String, String> lastMessages = new HashMap<>();
    private final AtomicReference<String> does = new AtomicReference<>("");
    private final AtomicReference<String> during = new AtomicReference<>("");
    private final AtomicInteger lookups = new AtomicInteger();
    private JsonObject deployment = new JsonObject();
    private Worker worker;
    private volatile Instant diedAt = Instant.MAX;
    private volatile Instant paidAt = Instant.MIN;
    private volatile String unknownKey = "";

    static final class Declined extends RuntimeException {
        Declined() {
            super("declined");
        }
    }

    Conversation(ClientOptions options, JsonObject given, Style style) {
        this.options = options;
        this.given = given;
        this.style = style;
        this.db = StatehouseClient.connect(options);
        this.worker = new Worker();
    }

    /** A process of the application. It dies by losing its connection. */
    final class Worker {
        private final StatehouseClient client = StatehouseClient.connect(options);
        private final Recorder recorder = recorder("support");
        private final Bank tools = new Bank();
        private final ChatClient chat = chat();
        private volatile boolean isDead;

        final class Bank {
            @Tool(description = "Refunds an order")
            String refund(String order, int amount) {
                interfere(String.valueOf(during.getAndSet("")));
                String behavior = String.valueOf(does.getAndSet(""));
                if (behavior.equals("decline")) {
                    throw new Declined();
                }
                if (!behavior.equals("die_early")) {
                    bank.add(order);
                    paidAt = Instant.now();
                }
                if (behavior.startsWith("die")) {
                    isDead = true;
                    diedAt = Instant.now();
                    client.close();
                }
                if (!behavior.isEmpty()) {
                    throw new IllegalStateException("no response");
                }
                return "refunded " + order;
            }
        }

        Worker() {
            workers.add(this);
        }

        @Tool(description = "Looks up an order")
        String lookup(String order) {
            return "lookup " + lookups.incrementAndGet();
        }

        @Tool(description = "Hands a task to the billing agent")
        String delegate(String task) {
            ChatClient.Builder builder = ChatClient.builder(model);
            ChatClient.Builder subagent = text(given, "subagent").equals("plain")
                    ? StatehouseRuns.inheritGuards(builder).defaultTools(tools)
                    : StatehouseRuns.install(builder, recorder("billing"), tools);
            return answer(subagent.build().prompt(task));
        }

        private ChatClient chat() {
            var memoryAdvisor = MessageChatMemoryAdvisor.builder(memory);
            // As in a Spring Boot application, where the auto-configured builder inherits guards.
            ChatClient.Builder builder = StatehouseRuns.inheritGuards(ChatClient.builder(model))
                    .defaultSystem(deployment.has("instructions") ? text(deployment, "instructions") : "Be kind.");
            if (style == Style.MEMORY_IN_LOOP) {
                memoryAdvisor.order(0);
                builder.defaultAdvisors(ToolCallingAdvisor.builder()
                        .disableInternalConversationHistory()
                        .build());
            }
            return StatehouseRuns.install(builder.defaultAdvisors(memoryAdvisor.build()), recorder, tools, this)
                    .build();
        }

        private Recorder recorder(String agent) {
            Recorder.Builder builder =
                    Recorder.builder(client, agent).guard("refund", guard()).lease(timeout());
            if (text(given, "on_message").equals("refuse")) {
                builder.onMessage(Recorder.OnMessage.REFUSE);
            }
            String hidden = text(deployment, "mask");
            if (!hidden.isEmpty()) {
                builder.mask(value -> Json.parse(value.text().replace(hidden, "[hidden]")));
            }
            return builder.build();
        }

        private void interfere(String action) {
            if (action.equals("cancel")) {
                RunInfo run = RunInfo.current().orElseThrow();
                assertThat(recorder.cancel(run.sessionId(), run.id(), "test").inFlight())
                        .hasSize(1);
            } else if (action.equals("shutdown")) {
                ChatWorker serving = StatehouseRuns.serve(chat, recorder);
                serving.start();
                var stopping = new Thread(serving::stop);
                stopping.start();
                await(() -> stopping.getState() == Thread.State.TIMED_WAITING);
            }
        }

        private End serve(JsonObject step) {
            var end = new CompletableFuture<End>();
            var chunks = new AtomicInteger();
            boolean isStreamed = style == Style.STREAM || text(step, "serve").equals("stream");
            try (ChatWorker serving = StatehouseRuns.serve(chat, recorder)) {
                serving.options(ServeOptions.DEFAULT.onError((run, error) -> end.completeExceptionally(error)));
                serving.onPause(
                        (run, pause) -> end.complete(new End(pause.kind().name().toLowerCase(Locale.ROOT), "")));
                serving.onResult((run, response) -> {
                    if (step.has("served_labels")) {
                        assertThat(run.labels()).isEqualTo(labels(step.getAsJsonObject("served_labels")));
                    }
                    assertThat(chunks.get() > 0).isEqualTo(isStreamed);
                    end.complete(new End(
                            "done",
                            String.valueOf(
                                    response.getResults().get(0).getOutput().getText())));
                });
                (isStreamed ? serving.onChunk((run, chunk) -> chunks.incrementAndGet()) : serving).start();
                await(end::isDone);
                return end.join();
            }
        }

        private End send(String message, Consumer<ChatClient.AdvisorSpec> parameters) {
            try {
                return new End("done", answer(chat.prompt(message).advisors(parameters)));
            } catch (RunPausedException pause) {
                unknownKey = pause.id();
                return new End(pause.kind().name().toLowerCase(Locale.ROOT), "");
            } catch (RunHandedBackException handedBack) {
                return new End("handed_back", "");
            } catch (RunCancelledException cancelled) {
                return new End("cancelled", "");
            } catch (GuardException refusal) {
                return new End("guard_error", "");
            } catch (PlanningModel.Outage outage) {
                return new End("error", "");
            } catch (RuntimeException failure) {
                if (!isDead) {
                    throw failure;
                }
                return new End("died", "");
            }
        }
    }

    private String answer(ChatClient.ChatClientRequestSpec request) {
        return String.valueOf(
                style == Style.STREAM
                        ? request.stream()
                                .content()
                                .collect(Collectors.joining())
                                .block()
                        : request.call().content());
    }

    /** Only a dead worker's lease and claim need to be short. A slow machine must not make a live one lose them. */
    private Duration timeout() {
        return given.toString().contains("\"died\"") ? SECOND : WAIT_MAX;
    }

    private Guard guard() {
        JsonObject rules = given.getAsJsonObject("guard");
        Guard guard = rules.has("key") ? Guard.perKey(args -> args.text(text(rules, "key"))) : Guard.perCall();
        if (rules.has("reconcile")) {
            guard = guard.reconcile(args ->
                    bank.contains(args.text("order")) ? Finding.done("found " + args.text("order")) : Finding.NOT_DONE);
        }
        if (rules.has("approval_ttl")) {
            guard = guard.approvalTimeToLive(
                    Duration.ofSeconds(rules.get("approval_ttl").getAsLong()));
        }
        Boolean answer = rules.has("approval_returns_null") ? null : Boolean.valueOf(rules.has("approval"));
        return guard.approval(args -> answer)
                .safeError(Declined.class)
                .claim(timeout())
                .settleAfter(SECOND);
    }

    void play() {
        for (JsonElement element : given.getAsJsonArray("steps")) {
            JsonObject step = element.getAsJsonObject();
            String session = step.has("session") ? text(step, "session") : "s";
            if (step.has("deploy")) {
                deployment = step.getAsJsonObject("deploy");
            }
            does.set(text(step, "does"));
            during.set(text(step, "during"));
            model.fails.set(step.has("model_fails"));
            if (step.has("deploy")) {
                worker = new Worker();
            } else if (step.has("serve")) {
                worker = new Worker();
                checkEnd(step, worker.serve(step));
            } else if (step.has("say") || step.has("resume") || step.has("resend")) {
                converse(step, session).forEach(end -> checkEnd(step, end));
            } else {
                administer(step, session);
            }
            if (worker.isDead) {
                worker = new Worker();
            }
            check(step, session);
        }
    }

    private List<End> converse(JsonObject step, String session) {
        if (step.has("say")) {
            Consumer<ChatClient.AdvisorSpec> parameters = StatehouseRuns.session(session);
            if (step.has("labels")) {
                parameters = parameters.andThen(StatehouseRuns.labels(labels(step.getAsJsonObject("labels"))));
            }
            if (step.has("run_id")) {
                parameters = parameters.andThen(StatehouseRuns.runId(text(step, "run_id")));
            }
            lastMessages.put(session, text(step, "say"));
            return List.of(worker.send(text(step, "say"), parameters));
        }
        if (step.has("resend")) {
            return List.of(worker.send(lastMessages.getOrDefault(session, ""), StatehouseRuns.session(session)));
        }
        // The guide tells the application to put back what the mask has removed.
        String message = worker.recorder.lastInput(session).replace("[hidden]", text(deployment, "mask"));
        int count = step.getAsJsonPrimitive("resume").isNumber()
                ? step.get("resume").getAsInt()
                : 1;
        List<CompletableFuture<End>> ends = new ArrayList<>();
        while (ends.size() < count) {
            Worker one = ends.isEmpty() ? worker : new Worker();
            ends.add(CompletableFuture.supplyAsync(
                    () -> one.send(message, StatehouseRuns.resume(session)), task -> new Thread(task).start()));
        }
        return ends.stream().map(CompletableFuture::join).toList();
    }

    private void administer(JsonObject step, String session) {
        var approvals = db.agentLayer().approvals("ada");
        if (step.has("decide")) {
            for (var pending : approvals.pending()) {
                var _ = text(step, "decide").equals("approved")
                        ? approvals.approve(pending, "ada", "checked")
                        : approvals.refuse(pending, "ada", "checked");
            }
        } else if (step.has("reconcile")) {
            db.agentLayer().tools("ada").reconcile(unknownKey, Json.of(text(step, "reconcile")));
        } else if (step.has("hold")) {
            worker.recorder.hold(text(step, "hold"), "test");
        } else if (step.has("lift")) {
            worker.recorder.lift(text(step, "lift"));
        } else if (step.has("cancel")) {
            worker.recorder.cancel(session, lastRun(session), "test");
        } else if (step.has("retry")) {
            worker.recorder.retry(session, lastRun(session));
        } else if (step.has("await_ready")) {
            await(() -> worker.recorder.ready().contains(session)
                    || approvals.pending().isEmpty());
        } else {
            assertThat(step.keySet()).contains("prune");
            List<String> pruned = new ArrayList<>();
            await(() -> {
                db.agentLayer().pruneSessions(Duration.ofMillis(1), false, pruned::add);
                return pruned.contains(session);
            });
        }
    }

    private String lastRun(String session) {
        List<RunInfo> runs = worker.recorder.runs(session);
        return runs.get(runs.size() - 1).id();
    }

    private static void await(BooleanSupplier condition) {
        Awaitility.await().atMost(WAIT_MAX).until(condition::getAsBoolean);
    }

    private static void checkEnd(JsonObject step, End end) {
        assertThat(end.kind()).as("%s ended with %s", step, end).isIn(texts(step, "expect"));
        if (step.has("answer")) {
            assertThat(end.answer()).as(step.toString()).contains(text(step, "answer"));
        }
        if (step.has("not_answer")) {
            assertThat(end.answer()).as(step.toString()).doesNotContain(text(step, "not_answer"));
        }
    }

    private void check(JsonObject step, String session) {
        String where = step.toString();
        if (step.has("bank")) {
            assertThat(bank).as(where).isEqualTo(texts(step, "bank"));
        }
        if (step.has("approvals")) {
            assertThat(approvals())
                    .as(where)
                    .extracting(one -> one.has("withdrawal") ? "withdrawn" : text(one, "status"))
                    .containsExactlyInAnyOrderElementsOf(texts(step, "approvals"));
        }
        if (step.has("approval_labels")) {
            assertThat(approvals())
                    .as(where)
                    .extracting(one -> one.get("labels"))
                    .containsOnly(step.get("approval_labels"));
        }
        if (step.has("runs")) {
            assertThat(worker.recorder.runs(session))
                    .as(where)
                    .extracting(run -> run.status().name().toLowerCase(Locale.ROOT))
                    .isEqualTo(texts(step, "runs"));
        }
        if (step.has("ready")) {
            assertThat(worker.recorder.ready()).as(where).isEqualTo(texts(step, "ready"));
        }
        if (step.has("model_calls")) {
            assertThat(model.prompts).as(where).hasSize(step.get("model_calls").getAsInt());
        }
        if (step.has("followed")) {
            RunFollower follower = worker.recorder.follow(session, lastRun(session), 0);
            await(() -> follower.poll().isEmpty() && follower.isDone());
            assertThat(follower.text().orElseThrow()).as(where).contains(text(step, "followed"));
        }
        if (step.has("settled")) {
            assertThat(paidAt).as(where).isAfterOrEqualTo(diedAt.plus(SECOND));
        }
    }

    private List<JsonObject> approvals() {
        Json page = db.agentLayer().query("approval.list", Map.of("status", "all"));
        return JsonParser.parseString(page.text()).getAsJsonObject().getAsJsonArray("approvals").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static Map<String, String> labels(JsonObject labels) {
        return labels.keySet().stream().collect(Collectors.toMap(name -> name, name -> text(labels, name)));
    }

    private static String text(JsonObject object, String name) {
        return object.has(name) ? object.get(name).getAsString() : "";
    }

    private static List<String> texts(JsonObject object, String name) {
        return object.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    @Override
    public void close() {
        workers.forEach(one -> one.client.close());
        db.close();
    }
}
