package io.statehouse.springai.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Budgets;
import io.statehouse.client.Json;
import io.statehouse.client.Spend;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.springai.StatehouseRuns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.client.advisor.ToolCallingAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.core.Ordered;
import org.springframework.resilience.annotation.Retryable;
import reactor.core.publisher.Flux;

/** The ways in which a Spring AI application could reach a guarded tool twice, or without its guard. */
@StatehouseTest
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
@Tag("cluster")
class FailClosedTest {
    private static final Guard APPROVED = Guard.perCall().approval(args -> true);
    private static final Consumer<ChatClient.AdvisorSpec> SESSION = StatehouseRuns.session("s");
    private static final Consumer<ChatClient.AdvisorSpec> RESUME = StatehouseRuns.resume("s");

    private final PlanningModel model = new PlanningModel();
    private final Shop shop = new Shop();
    private StatehouseClient client;

    static final class Shop {
        final List<String> payments = new CopyOnWriteArrayList<>();
        final List<RunInfo> runs = new CopyOnWriteArrayList<>();
        final AtomicInteger lookups = new AtomicInteger();

        @Tool(description = "Refunds an order")
        String refund(String order, int amount) {
            payments.add(order);
            RunInfo.current().ifPresent(runs::add);
            return "refunded " + order;
        }

        @Tool(description = "Looks up an order")
        String lookup(String order) {
            if (lookups.incrementAndGet() == 1) {
                throw new IllegalStateException();
            }
            return "found";
        }
    }

    record Delegation(UnaryOperator<String> subagent) {
        @Tool(description = "Hands a task to the billing agent")
        String delegate(String task) {
            return subagent.apply(task);
        }
    }

    static final class RetriedShop {
        @Retryable
        @Tool(description = "Refunds an order")
        String refund(String order) {
            return order;
        }
    }

    /** Repeats the whole tool loop after a failure. */
    static final class RetryAdvisor implements CallAdvisor {
        @Override
        public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
            try {
                return chain.copy(this).nextCall(request);
            } catch (PlanningModel.Outage outage) {
                return chain.copy(this).nextCall(request);
            }
        }

        @Override
        public String getName() {
            return "retry";
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE + 10;
        }
    }

    @BeforeEach
    void connect(StatehouseClient client) {
        this.client = client;
    }

    @Test
    void retryAroundTheToolLoopPaysOnce() {
        ChatClient chat = chat(recorder(Guard.perCall()).build())
                .defaultAdvisors(new RetryAdvisor())
                .build();
        model.fails.set(true);

        assertThat(say(chat, "refund A", SESSION)).contains("refunded A");
        assertThat(shop.payments).containsExactly("A");
    }

    @Test
    void retriedStreamPaysOnce() {
        ChatClient chat = chat(recorder(Guard.perCall()).build()).build();
        model.fails.set(true);

        assertThat(Flux.defer(() -> chat.prompt("refund A").advisors(SESSION).stream()
                                .content())
                        .retry(1)
                        .collect(Collectors.joining())
                        .block())
                .contains("refunded A");
        assertThat(shop.payments).containsExactly("A");
    }

    @Test
    void canceledStreamEndsItsRunAndCanBeResumed() {
        Recorder recorder = recorder(Guard.perCall()).build();
        ChatClient chat = chat(recorder).build();

        assertThat(chat.prompt("refund A").advisors(SESSION).stream().content().blockFirst())
                .isNotEmpty();

        // Without a release, this would wait for as long as the worker lives.
        assertThat(chat.prompt("refund A").advisors(RESUME).stream()
                        .content()
                        .collect(Collectors.joining())
                        .block(Duration.ofMinutes(1)))
                .contains("refunded A");
        assertThat(shop.payments).containsExactly("A");
        assertThat(recorder.runs("s")).extracting(RunInfo::status).containsExactly(RunInfo.Status.COMPLETED);
    }

    @Test
    void retryAnnotationOnAGuardedToolIsRefused() {
        Recorder recorder = recorder(Guard.perCall()).build();

        assertThatThrownBy(() -> StatehouseRuns.install(ChatClient.builder(model), recorder, new RetriedShop()))
                .isInstanceOf(GuardException.class)
                .hasMessageContaining("retry annotation");
    }

    @Test
    void subagentWithoutTheGuardInheritsItEvenIfItsPauseIsCaught() {
        ChatClient billing = StatehouseRuns.install(
                        ChatClient.builder(model),
                        Recorder.builder(client, "billing").build(),
                        shop)
                .build();

        assertSubagentNeedsApproval(task -> {
            try {
                return say(billing, task, advisors -> {});
            } catch (RuntimeException failure) {
                return "failed";
            }
        });
    }

    @Test
    void subagentInAnotherSessionInheritsTheGuard() {
        ChatClient billing = StatehouseRuns.install(
                        ChatClient.builder(model),
                        Recorder.builder(client, "billing").build(),
                        shop)
                .build();

        assertSubagentNeedsApproval(task -> say(billing, task, StatehouseRuns.session("billing")));
    }

    @Test
    void pauseOfASubagentOnAnotherThreadPausesItsCaller() {
        ChatClient billing = StatehouseRuns.install(
                        ChatClient.builder(model),
                        Recorder.builder(client, "billing")
                                .guard("refund", APPROVED)
                                .build(),
                        shop)
                .build();

        assertSubagentNeedsApproval(task ->
                CompletableFuture.supplyAsync(() -> say(billing, task, SESSION)).join());
    }

    @Test
    void chatClientWithoutARecorderIsGuardedOnlyInsideARun() {
        ChatClient plain = StatehouseRuns.inheritGuards(ChatClient.builder(model))
                .defaultTools(shop)
                .build();

        assertSubagentNeedsApproval(task -> say(plain, task, advisors -> {}));
        assertThat(say(plain, "refund B", advisors -> {})).contains("refunded B");
    }

    private void assertSubagentNeedsApproval(UnaryOperator<String> subagent) {
        Recorder recorder = recorder(APPROVED).build();
        ChatClient chat = StatehouseRuns.install(ChatClient.builder(model), recorder, shop, new Delegation(subagent))
                .build();

        assertThatThrownBy(() -> say(chat, "delegate", SESSION)).isInstanceOf(RunPausedException.class);
        assertThat(shop.payments).isEmpty();
        assertThat(recorder.runs(RunInfo.Status.PAUSED)).hasSize(1);
        approveAll();

        assertThat(say(chat, "delegate", RESUME)).contains("refunded A");
        assertThat(shop.payments).containsExactly("A");
    }

    @Test
    void resumedRunGetsTheErrorThatTheModelHasSeen() {
        ChatClient chat = chat(recorder(Guard.perCall()
                                .approval(args -> args.text("order").equals("B")))
                        .build())
                .build();
        String message = "check, then refund A and then B";
        assertThatThrownBy(() -> say(chat, message, SESSION)).isInstanceOf(RunPausedException.class);
        approveAll();

        assertThat(say(chat, message, RESUME)).contains("IllegalStateException", "refunded B");
        assertThat(shop.payments).containsExactly("A", "B");
        assertThat(shop.lookups).hasValue(1);
        assertThat(model.prompts).hasSize(4);
    }

    @Test
    void completedRunIsRepeatedAlthoughTheMemoryHasItsAnswer() {
        var memory = MessageWindowChatMemory.builder().build();
        ChatClient chat = chat(recorder(Guard.perCall()).build())
                .defaultAdvisors(MessageChatMemoryAdvisor.builder(memory).build())
                .build();
        var named = SESSION.andThen(StatehouseRuns.runId("task-1"));

        assertThat(List.of(say(chat, "refund A", named), say(chat, "refund A", named), say(chat, "refund A", RESUME)))
                .containsOnly("answer: refunded A");
        assertThat(shop.payments).containsExactly("A");
        assertThat(model.prompts).hasSize(2);
    }

    @Test
    void maskedInputFromTheRecorderResumesItsRun() {
        Recorder recorder = recorder(APPROVED)
                .mask(value -> Json.parse(value.text().replace("refund A", "[hidden]")))
                .build();
        ChatClient chat = chat(recorder).build();
        assertThatThrownBy(() -> say(chat, "refund A", SESSION)).isInstanceOf(RunPausedException.class);
        approveAll();

        assertThat(recorder.lastInput("s")).isEqualTo("[hidden]");
        assertThat(say(chat, recorder.lastInput("s"), RESUME)).contains("refunded A");
        assertThat(recorder.runs("s")).hasSize(1);
    }

    @Test
    void runThatWasPlannedAgainKeepsItsInputAndReruns() {
        Recorder recorder = recorder(Guard.perCall()).build();
        ChatClient chat = chat(recorder).defaultSystem("Be kind.").build();
        ChatClient deployed = chat.mutate().defaultSystem("Be brief.").build();
        model.fails.set(true);
        assertThatThrownBy(() -> say(chat, "refund A", SESSION)).isInstanceOf(PlanningModel.Outage.class);

        assertThat(say(deployed, "refund A", SESSION)).contains("refunded A");

        assertThat(recorder.lastInput("s")).isEqualTo("refund A");
        Recording.fetch(client, "s")
                .rerun()
                .run(script -> assertThat(script.inputs())
                        .map(text -> say(deployed, text, StatehouseRuns.session(script.sessionId())))
                        .containsExactly("answer: refunded A"));
        assertThat(shop.payments).containsExactly("A");
    }

    @Test
    void resumedRunGetsItsLabelsAndContextBack() {
        Guard perTenant = Guard.perKey((args, run) -> run.labels().get("user") + "/" + args.text("order"));
        ChatClient chat = chat(recorder(perTenant.approval(args -> true))
                        .reserve("1")
                        .version("7")
                        .build())
                .build();
        client.agentLayer().budgets().set("label:user=ada", Budgets.Period.TOTAL, Spend.NONE.money("2"));
        var ada = SESSION.andThen(StatehouseRuns.labels(Map.of("user", "ada")))
                .andThen(StatehouseRuns.context(Json.of(Map.of("locale", "fr"))));
        assertThatThrownBy(() -> say(chat, "refund A", ada)).isInstanceOf(RunPausedException.class);
        approveAll();

        say(chat, "refund A", RESUME);

        assertThat(shop.runs).singleElement().satisfies(run -> {
            assertThat(run.labels()).isEqualTo(Map.of("user", "ada"));
            assertThat(run.context().toMap()).containsEntry("locale", "fr");
            assertThat(run.version()).isEqualTo("7");
        });
        assertThat(client.agentLayer().tools("ada").get("refund/ada/A").toMap()).containsEntry("status", "succeeded");
        assertThatThrownBy(() -> say(chat, "thanks", ada)).isInstanceOf(StatehouseException.Refused.class);
    }

    @Test
    void danglingCallGetsTheSameResultInEveryTurnAndInARerun() {
        ChatClient chat = chat(recorder(APPROVED).build())
                .defaultAdvisors(
                        ToolCallingAdvisor.builder()
                                .disableInternalConversationHistory()
                                .build(),
                        MessageChatMemoryAdvisor.builder(
                                        MessageWindowChatMemory.builder().build())
                                .order(0)
                                .build())
                .build();
        Consumer<String> conversation = session -> {
            assertThatThrownBy(() -> say(chat, "refund A", StatehouseRuns.session(session)))
                    .isInstanceOf(RunPausedException.class);
            say(chat, "any news?", StatehouseRuns.session(session));
            say(chat, "thanks", StatehouseRuns.session(session));
        };

        conversation.accept("s");
        Recording.fetch(client, "s").rerun().run(script -> conversation.accept(script.sessionId()));

        assertThat(model.prompts.subList(1, model.prompts.size()))
                .hasSize(2)
                .allSatisfy(prompt -> assertThat(prompt.getInstructions().toString())
                        .containsOnlyOnce("the user sent another message while this call waited for approval"));
    }

    private Recorder.Builder recorder(Guard guard) {
        return Recorder.builder(client, "support").guard("refund", guard);
    }

    private ChatClient.Builder chat(Recorder recorder) {
        return StatehouseRuns.install(ChatClient.builder(model), recorder, shop);
    }

    private void approveAll() {
        var approvals = client.agentLayer().approvals("ada");
        for (var pending : approvals.pending()) {
            var _ = approvals.approve(pending, "ada", "checked");
        }
    }

    private static String say(ChatClient chat, String text, Consumer<ChatClient.AdvisorSpec> parameters) {
        return String.valueOf(chat.prompt(text).advisors(parameters).call().content());
    }
}
