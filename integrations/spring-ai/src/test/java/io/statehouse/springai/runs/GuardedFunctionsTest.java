package io.statehouse.springai.runs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.DeclaredCall;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardedFunction;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunNotRestorableException;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.springai.StatehouseRuns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.metadata.ChatGenerationMetadata;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.function.FunctionToolCallback;
import org.springframework.util.function.ThrowingFunction;
import reactor.core.publisher.Flux;

/** Guarded functions as tools, truncated responses, and the input that a run ID is bound to. */
@StatehouseTest
@Tag("cluster")
class GuardedFunctionsTest {
    private static final Guard KEYED = Guard.perKey(args -> args.text("order"));
    private static final Consumer<ChatClient.AdvisorSpec> SESSION = StatehouseRuns.session("s");

    private final PlanningModel model = new PlanningModel();
    private final List<String> payments = new CopyOnWriteArrayList<>();
    private StatehouseClient client;
    private Recorder recorder;

    record Refund(String order, int amount) {}

    /** Ends each response that has tool calls with a finish reason. */
    record Finishing(ChatModel model, String reason) implements ChatModel {
        @Override
        public ChatOptions getOptions() {
            return model.getOptions();
        }

        @Override
        public ChatResponse call(Prompt prompt) {
            AssistantMessage message = model.call(prompt).getResults().get(0).getOutput();
            var metadata = ChatGenerationMetadata.builder().finishReason(message.hasToolCalls() ? reason : "stop");
            return new ChatResponse(List.of(new Generation(message, metadata.build())));
        }

        @Override
        public Flux<ChatResponse> stream(Prompt prompt) {
            return Flux.defer(() -> Flux.just(call(prompt)));
        }
    }

    /** Plans a refund of the given order, beside a text with a secret, wherever another model plans a call. */
    record Respelling(ChatModel model, AtomicReference<String> order) implements ChatModel {
        @Override
        public ChatOptions getOptions() {
            return model.getOptions();
        }

        @Override
        public ChatResponse call(Prompt prompt) {
            ChatResponse response = model.call(prompt);
            String arguments =
                    Json.of(new Refund(requireNonNull(order.get()), 5)).text();
            var call = new AssistantMessage.ToolCall(UUID.randomUUID().toString(), "function", "refund", arguments);
            var plan = AssistantMessage.builder().content("a secret").toolCalls(List.of(call));
            return response.hasToolCalls() ? new ChatResponse(List.of(new Generation(plan.build()))) : response;
        }

        @Override
        public Flux<ChatResponse> stream(Prompt prompt) {
            return Flux.defer(() -> Flux.just(call(prompt)));
        }
    }

    @BeforeEach
    void connect(StatehouseClient client) {
        this.client = client;
        this.recorder = Recorder.builder(client, "support").build();
    }

    @ParameterizedTest
    @CsvSource({"plain, false", "plain, true", "catching, false", "catching, true", "thread, false"})
    void pauseStopsTheAgentUntilTheApproval(String shape, boolean isStreamed) {
        var refund = refund(KEYED.approval(args -> true));
        ChatClient chat = chat(
                model,
                recorder,
                shape.equals("plain")
                        ? refund
                        : arguments -> {
                            try {
                                return shape.equals("thread")
                                        ? CompletableFuture.completedFuture(arguments)
                                                .thenApplyAsync(refund.inCurrentRun())
                                                .join()
                                        : refund.apply(arguments);
                            } catch (RuntimeException failure) {
                                return "failed";
                            }
                        });

        assertThatThrownBy(() -> say(chat, "refund A", SESSION, isStreamed)).isInstanceOf(RunPausedException.class);
        assertThat(model.prompts).hasSize(1);
        assertThat(payments).isEmpty();
        decide(true);

        assertThat(recorder.ready()).containsExactly("s");
        assertThat(say(chat, "refund A", StatehouseRuns.resume("s"), isStreamed))
                .isEqualTo("answer: refunded A");
        assertThat(say(chat, "refund A", StatehouseRuns.session("t"), isStreamed))
                .isEqualTo("answer: refunded A");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void pauseIsRerunAndRejectionIsTheToolsResult() {
        ChatClient chat = chat(model, recorder, refund(KEYED.approval(args -> true)));
        Consumer<String> pausing =
                session -> assertThatThrownBy(() -> say(chat, "refund A", StatehouseRuns.session(session), false))
                        .isInstanceOf(RunPausedException.class);
        pausing.accept("s");
        Recording.fetch(client, "s").rerun().run(script -> pausing.accept(script.sessionId()));
        decide(false);

        assertThat(say(chat, "refund A", StatehouseRuns.resume("s"), false))
                .isEqualTo("answer: Not executed: the approval was refused.");
        assertThat(payments).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LENGTH, false, false", "max_tokens, true, false", "MAX_TOKENS, false, true"})
    void callFromATruncatedResponseIsRefused(String reason, boolean isStreamed, boolean isGuardedByName) {
        Recorder agent = isGuardedByName
                ? Recorder.builder(client, "support").guard("refund", KEYED).build()
                : recorder;
        Function<Refund, String> tool = isGuardedByName ? this::send : refund(KEYED);

        assertThat(say(chat(new Finishing(model, reason), agent, tool), "refund A", SESSION, isStreamed))
                .contains("reached the token limit");
        assertThat(payments).isEmpty();
        assertThat(say(chat(new Finishing(model, "tool_calls"), agent, tool), "refund A", SESSION, isStreamed))
                .isEqualTo("answer: refunded A");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runIdIsBoundToItsMessage(boolean isMasked) {
        Recorder agent = Recorder.builder(client, "support")
                .mask(value -> isMasked ? Json.parse(value.text().replace("refund A", "[hidden]")) : value)
                .build();
        ChatClient chat = chat(model, agent, this::send);
        var named = SESSION.andThen(StatehouseRuns.runId("r"));
        assertThat(say(chat, "refund A", named, false)).isEqualTo("answer: refunded A");

        assertThatThrownBy(() -> say(chat, "refund B", named, false))
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refusal -> assertThat(refusal.details()).containsEntry("reason", "other_input"));
        assertThat(say(chat, "refund A", named, false)).isEqualTo("answer: refunded A");
        assertThat(say(chat, agent.lastInput("s"), named, false)).isEqualTo("answer: refunded A");
        assertThat(payments).containsExactly("A");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resumedRunThatSkipsItsDeclaredCallFails(boolean isStreamed) {
        ChatClient chat = pausedAfterItsEffect(unlessPaid(declared(this::timeOut)));

        assertThatThrownBy(() -> say(chat, "refund A", StatehouseRuns.resume("s"), isStreamed))
                .isInstanceOf(RunNotRestorableException.class)
                .hasMessageContainingAll("refund/A", "cancel the run");
        RunInfo run = recorder.runs("s").get(0);
        assertThat(run.status()).isEqualTo(RunInfo.Status.FAILED);

        recorder.cancel("s", run.id(), "it was refunded");
        assertThat(say(chat, "refund A", SESSION, isStreamed)).isEqualTo("answer: nothing to refund");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void servedRunThatSkipsItsDeclaredCallDeliversNoAnswer() {
        List<ChatResponse> answers = new CopyOnWriteArrayList<>();
        try (var worker = StatehouseRuns.serve(pausedAfterItsEffect(unlessPaid(declared(this::timeOut))), recorder)) {
            worker.onResult((run, answer) -> answers.add(answer)).start();

            RunInfo run = await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> recorder.runs("s").get(0),
                            one -> one.status() == RunInfo.Status.FAILED || one.status() == RunInfo.Status.COMPLETED);

            assertThat(run.error()).contains("RunNotRestorableException", "refund/A");
        }
        assertThat(answers).isEmpty();
    }

    @Test
    void resumedRunThatReachesItsDeclaredCallCompletes() {
        ChatClient chat = pausedAfterItsEffect(declared(this::timeOut));

        assertThat(say(chat, "refund A", StatehouseRuns.resume("s"), false)).isEqualTo("answer: refunded A");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void resumedRunMaySkipAGuardedFunction() {
        ChatClient chat =
                pausedAfterItsEffect(unlessPaid(recorder.guard("refund", KEYED, String.class, this::timeOut)));

        assertThat(say(chat, "refund A", StatehouseRuns.resume("s"), false)).isEqualTo("answer: nothing to refund");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resumedRunWhoseModelPlansAnotherKeyAsksAPerson(boolean isStreamed) {
        // A masked response is not replayed, so the model is asked again.
        recorder = Recorder.builder(client, "support")
                .mask(value -> Json.parse(value.text().replace("secret", "[hidden]")))
                .build();
        var order = new AtomicReference<>("A");
        ChatClient chat = chat(new Respelling(model, order), recorder, declared(this::send));
        model.fails.set(true);
        assertThatThrownBy(() -> say(chat, "refund A", SESSION, isStreamed)).isInstanceOf(PlanningModel.Outage.class);
        order.set("a");

        assertThatThrownBy(() -> say(chat, "refund A", StatehouseRuns.resume("s"), isStreamed))
                .isInstanceOf(RunPausedException.class);

        assertThat(payments).containsExactly("A");
        decide(true);
        assertThat(say(chat, "refund A", StatehouseRuns.resume("s"), isStreamed))
                .isEqualTo("answer: refunded a");
    }

    /** Returns a client whose run has paused with an unknown outcome, which a person has then found to be a success. */
    private ChatClient pausedAfterItsEffect(Function<Refund, String> tool) {
        ChatClient chat = chat(model, recorder, tool);
        assertThatThrownBy(() -> say(chat, "refund A", SESSION, false)).isInstanceOf(RunPausedException.class);
        client.agentLayer().tools("ada").reconcile("refund/A", Json.of("refunded A"));
        return chat;
    }

    private Function<Refund, String> unlessPaid(Function<Refund, String> function) {
        return refund -> payments.isEmpty() ? function.apply(refund) : "nothing to refund";
    }

    /** Makes the call that the starter makes for a {@code @Guarded} method. */
    private ThrowingFunction<Refund, String> declared(Function<Refund, String> method) {
        return refund -> String.valueOf(recorder.call(
                        new DeclaredCall("refund", KEYED, Json.of(refund), Set.of(), Map.of(), true),
                        approved -> Json.of(method.apply(refund)))
                .toJava());
    }

    private String timeOut(Refund refund) {
        throw new IllegalStateException("no response after it was " + send(refund));
    }

    private GuardedFunction<Refund, String> refund(Guard guard) {
        return recorder.guard("refund", guard, String.class, this::send);
    }

    private String send(Refund refund) {
        payments.add(refund.order());
        return "refunded " + refund.order();
    }

    private static ChatClient chat(ChatModel model, Recorder agent, Function<Refund, String> function) {
        ToolCallback tool = FunctionToolCallback.builder("refund", function)
                .description("Refunds an order")
                .inputType(Refund.class)
                .build();
        return StatehouseRuns.install(ChatClient.builder(model), agent, tool).build();
    }

    private void decide(boolean isApproved) {
        var approvals = client.agentLayer().approvals("ada");
        var pending = approvals.pending().get(0);
        var _ = isApproved ? approvals.approve(pending, "ada", "") : approvals.refuse(pending, "ada", "");
    }

    private static String say(
            ChatClient chat, String text, Consumer<ChatClient.AdvisorSpec> parameters, boolean isStreamed) {
        var request = chat.prompt(text).advisors(parameters);
        return String.valueOf(
                isStreamed
                        ? request.stream()
                                .content()
                                .collect(Collectors.joining())
                                .block()
                        : request.call().content());
    }
}
