package io.statehouse.springai;

import static io.statehouse.springai.Chats.answer;
import static io.statehouse.springai.Chats.augmenting;
import static io.statehouse.springai.Chats.budgeted;
import static io.statehouse.springai.Chats.say;
import static io.statehouse.springai.Chats.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.RunCancelledException;
import io.statehouse.client.runs.RunFollower;
import io.statehouse.client.runs.RunHandedBackException;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunInfo.Status;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.ServeOptions;
import io.statehouse.client.runs.Stopped;
import io.statehouse.junit.StatehouseTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.tool.function.FunctionToolCallback;
import org.springframework.ai.tool.metadata.ToolMetadata;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.MimeType;

/** Serving, handing back, cancelling, holding and following the runs of a chat client. */
@StatehouseTest
@Tag("cluster")
@Timeout(180)
class ServedRunsTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final RefundModel model = new RefundModel();
    private final List<RunInfo> payments = new CopyOnWriteArrayList<>();
    private final List<String> results = new CopyOnWriteArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final ServeOptions options = ServeOptions.DEFAULT.onError((run, error) -> errors.add(error));
    private volatile Runnable duringPayment = () -> {};

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beanResumesAnApprovedRunWithItsPromptLabelsAndContext(boolean isStreamed, StatehouseClient client) {
        List<List<List<Json>>> prompts = new CopyOnWriteArrayList<>();
        model.onCall = prompt -> prompts.add(
                prompt.getInstructions().stream().map(RunMessages::parts).toList());
        Recorder recorder = recorder(client).build();
        ChatModel summarizer = StatehouseRuns.recorded(prompt ->
                new ChatResponse(List.of(new Generation(new AssistantMessage("{" + UUID.randomUUID() + "}")))));
        ChatClient chat = chat(recorder)
                .mutate()
                .defaultAdvisors(augmenting(request -> String.valueOf(summarizer.call("summarize"))))
                .build();
        var request = chat.prompt()
                .system("Be kind.")
                .messages(
                        new UserMessage("hi"),
                        AssistantMessage.builder()
                                .toolCalls(List.of(new AssistantMessage.ToolCall("c", "function", "price", "{}")))
                                .build(),
                        ToolResponseMessage.builder()
                                .responses(List.of(new ToolResponseMessage.ToolResponse("c", "price", "5")))
                                .build(),
                        new AssistantMessage("hello"))
                .user(user -> user.text("pay A 80")
                        .media(MimeType.valueOf("image/png"), new ByteArrayResource(new byte[] {-1})))
                .advisors(named("s").andThen(StatehouseRuns.context(Json.of("channel-7"))));
        List<String> chunks = new CopyOnWriteArrayList<>();
        ChatWorker worker = StatehouseRuns.serve(chat, recorder)
                .onResult((run, response) -> results.add(status(recorder, "s") + " " + text(response)));
        try (var context = new GenericApplicationContext()) {
            context.registerBean(
                    ChatWorker.class,
                    () -> isStreamed ? worker.onChunk((run, chunk) -> chunks.add(text(chunk))) : worker);
            context.refresh();
            var pause = catchThrowableOfType(RunPausedException.class, () -> answer(request, isStreamed));
            var approvals = client.agentLayer().approvals("ada");
            var _ = approvals.approve(approvals.get(pause.id()), "ada", "checked");
            awaitStatus(recorder, "s", Status.COMPLETED);
        }

        assertThat(worker.isRunning()).isFalse();
        assertThat(results).containsExactly("RUNNING result: sent");
        assertThat(chunks).isEqualTo(isStreamed ? List.of("re", "sult: sent") : List.of());
        assertThat(payments)
                .extracting(run -> run.labels() + " " + run.context())
                .containsExactly("{user=s} \"channel-7\"");
        assertThat(prompts).hasSize(2);
        assertThat(prompts.get(1).subList(0, 6)).isEqualTo(prompts.get(0));
    }

    @Test
    @SuppressWarnings("try") // Closing the client early simulates the crash.
    void runOfADeadWorkerIsFinishedWithoutPayingAgain(StatehouseClient client) {
        try (var dying = StatehouseClient.connect(client.options())) {
            model.onCall = prompt -> {
                if (model.calls.get() == 2) {
                    dying.close();
                }
            };
            assertThatThrownBy(() -> send(
                            recorder(dying)
                                    .lease(Duration.ofMillis(300))
                                    .version("1")
                                    .build(),
                            "s",
                            "pay A 5"))
                    .hasMessageContaining("closed");
        }
        Recorder recorder = recorder(client).version("2").build();

        finish(recorder);

        assertThat(payments).hasSize(1);
        assertThat(recorder.runs("s")).extracting(RunInfo::crashes).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shutdownHandsBackDirectRunsAfterTheirStep(boolean isStreamed, StatehouseClient client) {
        Recorder leaving = recorder(client).build();
        ChatWorker worker = start(leaving, options.gracePeriod(DEADLINE));
        var stopping = new Thread(worker::stop);
        duringPayment = () -> {
            stopping.start();
            await().atMost(DEADLINE).until(() -> stopping.getState() == Thread.State.TIMED_WAITING);
        };

        assertThatThrownBy(() -> answer(chat(leaving).prompt("pay A 5").advisors(named("s")), isStreamed))
                .isInstanceOf(RunHandedBackException.class);
        assertThat(status(leaving, "s")).isEqualTo(Status.READY);
        finish(recorder(client).build());

        assertThat(payments).hasSize(1);
        assertThat(model.calls).hasValue(2);
        assertThat(leaving.runs("s")).extracting(RunInfo::crashes).containsExactly(0L);
    }

    @Test
    void runWhoseStepOutlastsTheGracePeriodIsHandedBackToo(StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        ChatWorker worker = start(recorder, options.gracePeriod(Duration.ofMillis(1)));
        model.onCall = prompt -> worker.stop();

        assertThatThrownBy(() -> send(recorder, "s", "pay A 5")).isInstanceOf(RunHandedBackException.class);

        assertThat(payments).isEmpty();
        finish(recorder);
    }

    @ParameterizedTest
    @CsvSource({"agent:support,false,0", "label:user=s,true,0", "tool:refund,true,1"})
    void heldRunWaitsUntilTheHoldIsLifted(String scope, boolean isBudgeted, int calls, StatehouseClient client) {
        Recorder recorder = (isBudgeted ? budgeted(client).guard("refund", Guard.perCall()) : recorder(client)).build();
        assertThat(recorder.hold(scope, "incident").commitTs()).isPositive();

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> send(recorder, "s", "pay A 5"))
                    .isInstanceOf(RunPausedException.class)
                    .hasMessageContaining("hold on " + scope);
        }

        assertThat(model.calls).hasValue(calls);
        assertThat(payments).isEmpty();
        assertThat(recorder.runs("s")).extracting(RunInfo::hold).isEqualTo(recorder.holds());
        assertThat(recorder.lift(scope)).isTrue();
        assertThat(recorder.ready()).containsExactly("s");
        finish(recorder);
    }

    @Test
    void holdThatStopsASummarizerKeepsTheTurn(StatehouseClient client) {
        Recorder recorder = budgeted(client).build();
        ChatClient chat = chat(recorder)
                .mutate()
                .defaultAdvisors(augmenting(
                        request -> String.valueOf(StatehouseRuns.recorded(model).call("summarize"))))
                .build();
        recorder.hold("agent:support", "incident");

        assertThatThrownBy(() -> say(chat, "pay A 5", false)).isInstanceOf(RunPausedException.class);

        assertThat(model.calls).hasValue(0);
        recorder.lift("agent:support");
        try (ChatWorker worker =
                StatehouseRuns.serve(chat, recorder).onResult((run, response) -> results.add(text(response)))) {
            worker.start();
            awaitStatus(recorder, "s", Status.COMPLETED);
        }
        assertThat(results).containsExactly("result: sent");
        Recording.fetch(client, "s")
                .rerun()
                .run(script -> script.inputs()
                        .forEach(text -> answer(chat.prompt(text).advisors(named(script.sessionId())), false)));
    }

    @Test
    void cancelListsTheCallInFlightAndEndsTheRun(StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        List<Stopped.Call> inFlight = new ArrayList<>();
        duringPayment =
                () -> inFlight.addAll(recorder.cancel("s", "r", "runaway").inFlight());

        assertThatThrownBy(() -> send(recorder, "s", "pay A 5")).isInstanceOf(RunCancelledException.class);
        assertThatThrownBy(() -> send(recorder, "s", "pay A 5")).isInstanceOf(RunCancelledException.class);
        assertThatThrownBy(() -> answer(chat(recorder).prompt("pay A 5").advisors(StatehouseRuns.resume("s")), true))
                .isInstanceOf(RunCancelledException.class);

        assertThat(inFlight).extracting(Stopped.Call::tool).containsExactly("refund");
        assertThat(model.calls).hasValue(1);
        assertThat(say(chat(recorder), "hi", false)).isEqualTo("hello");
    }

    @Test
    void runThatIsCancelledDuringItsLastStepDeliversNothing(StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        leaveReady(recorder, "s");
        model.onCall = prompt -> recorder.cancel("s", "r", "withdrawn");

        try (recorder) {
            start(recorder, options);
            awaitStatus(recorder, "s", Status.CANCELLED);
        }

        assertThat(results).isEmpty();
        assertThat(errors).isEmpty();
    }

    @Test
    void workerKeepsItsLimitsAndOutlivesAFailedDelivery(StatehouseClient client) {
        Recorder recorder = recorder(client).version("2").build();
        leaveReady(recorder(client).version("1").build(), "old");
        List.of("a", "b", "c", "d").forEach(session -> leaveReady(recorder, session));
        List<Integer> running = new CopyOnWriteArrayList<>();
        model.onCall = prompt -> running.add(recorder.runs(Status.RUNNING).size());
        try (ChatWorker worker = StatehouseRuns.serve(chat(recorder), recorder)
                .options(options.concurrency(1).sameVersion())
                .onResult((run, response) -> {
                    if (run.sessionId().equals("a") && errors.isEmpty()) {
                        throw new IllegalStateException("undeliverable");
                    }
                    results.add(run.sessionId());
                })) {
            worker.start();
            awaitStatus(recorder, "a", Status.FAILED);
            recorder.retry("a", "r");
            await().atMost(DEADLINE).until(() -> results.size() == 4);
        }

        assertThat(results).containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(running).containsExactly(1, 1, 1, 1);
        assertThat(errors).extracting(Throwable::getMessage).containsExactly("undeliverable");
        assertThat(status(recorder, "old")).isEqualTo(Status.READY);
    }

    @Test
    void maskedInputMustComeFromTheApplication(StatehouseClient client) {
        String text = "pay sk-" + "a1".repeat(15) + " 80";
        Recorder recorder = recorder(client).build();
        recorder.hold("agent:support", "test");
        assertThatThrownBy(() -> send(recorder, "s", text)).isInstanceOf(RunPausedException.class);
        recorder.lift("agent:support");
        List<String> seen = new CopyOnWriteArrayList<>();
        model.onCall = prompt -> seen.add(prompt.getContents());

        try (ChatWorker worker = StatehouseRuns.serve(chat(recorder), recorder)
                .options(options)
                .messages(run -> errors.isEmpty() ? List.of() : List.of(new UserMessage(text)))
                .onPause((run, pause) -> seen.add(pause.kind().name()))) {
            worker.start();
            awaitStatus(recorder, "s", Status.FAILED);
            recorder.retry("s", "r");
            await().atMost(DEADLINE).until(() -> seen.size() == 2);
        }

        assertThat(errors).singleElement().asString().contains("ChatWorker.messages");
        assertThat(seen).containsExactly(text, "APPROVAL");
    }

    @Test
    void chatClientWithoutTheRecorderIsNotCalled(StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        leaveReady(recorder, "s");

        try (ChatWorker worker =
                StatehouseRuns.serve(ChatClient.create(model), recorder).options(options)) {
            worker.start();
            awaitStatus(recorder, "s", Status.FAILED);
        }

        assertThat(errors).singleElement().isInstanceOf(GuardException.class);
        assertThat(model.calls).hasValue(0);
    }

    @Test
    void followerReconnectsAndGetsALargeResult(StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        String large = "x".repeat(600_000);
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, tool("refund", input -> large))
                .build();
        RunFollower first = recorder.follow("s", "r", 0);
        List<RunFollower.Step> steps = new ArrayList<>();
        model.onCall = prompt -> steps.addAll(first.poll());
        answer(chat.prompt("pay A 5").advisors(named("s")), false);

        RunFollower second =
                recorder.follow("s", "r", steps.get(steps.size() - 1).sequence());
        while (!second.isDone()) {
            steps.addAll(second.poll());
        }

        assertThat(first.run().map(RunInfo::status)).contains(Status.RUNNING);
        assertThat(steps).extracting(RunFollower.Step::type).isEqualTo(StatehouseRunsTest.types(client, "s"));
        assertThat(second.text().map(String::length)).contains(600_008);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerGetsTheAnswerOfAToolThatReturnsDirectly(boolean isStreamed, StatehouseClient client) {
        Recorder recorder = recorder(client).build();
        var direct = FunctionToolCallback.builder("refund", (Map<String, Object> input) -> "receipt")
                .inputType(Map.class)
                .toolMetadata(ToolMetadata.builder().returnDirect(true).build())
                .build();
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, direct)
                .build();

        String answer = answer(chat.prompt("pay A 5").advisors(named("s")), isStreamed);

        RunFollower follower = recorder.follow("s", "r", 0);
        assertThat(follower.poll()).isNotEmpty();
        assertThat(answer).contains("receipt");
        assertThat(follower.text()).contains(answer);
    }

    private static Recorder.Builder recorder(StatehouseClient client) {
        return Recorder.builder(client, "support")
                .lease(Duration.ofHours(1))
                .guard("refund", Guard.perCall().approval(args -> args.number("amount") > 50));
    }

    private ChatClient chat(Recorder recorder) {
        return StatehouseRuns.install(ChatClient.builder(model), recorder, tool("refund", input -> {
                    payments.add(RunInfo.current().orElseThrow());
                    duringPayment.run();
                    return "sent";
                }))
                .build();
    }

    private static Consumer<ChatClient.AdvisorSpec> named(String session) {
        return StatehouseRuns.session(session)
                .andThen(StatehouseRuns.runId("r"))
                .andThen(StatehouseRuns.labels(Map.of("user", session)));
    }

    private void send(Recorder recorder, String session, String text) {
        answer(chat(recorder).prompt(text).advisors(named(session)), false);
    }

    private void leaveReady(Recorder recorder, String session) {
        recorder.hold("agent:support", "test");
        assertThatThrownBy(() -> send(recorder, session, "hi")).isInstanceOf(RunPausedException.class);
        recorder.lift("agent:support");
    }

    private ChatWorker start(Recorder recorder, ServeOptions given) {
        ChatWorker worker = StatehouseRuns.serve(chat(recorder), recorder)
                .options(given)
                .onResult((run, response) -> results.add(text(response)));
        worker.start();
        return worker;
    }

    private void finish(Recorder recorder) {
        try (recorder) {
            start(recorder, options);
            awaitStatus(recorder, "s", Status.COMPLETED);
        }
        assertThat(results).containsExactly("result: sent");
    }

    private static void awaitStatus(Recorder recorder, String session, Status expected) {
        await().atMost(DEADLINE)
                .until(() -> Set.of(Status.COMPLETED, Status.FAILED, Status.CANCELLED)
                        .contains(status(recorder, session)));
        assertThat(status(recorder, session)).as("%s", recorder.runs(session)).isEqualTo(expected);
    }

    private static Status status(Recorder recorder, String session) {
        return recorder.runs(session).get(0).status();
    }

    private static String text(ChatResponse response) {
        return String.valueOf(
                Objects.requireNonNull(response.getResult()).getOutput().getText());
    }
}
