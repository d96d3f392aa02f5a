package io.statehouse.springai;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.client.Budgets;
import io.statehouse.client.Spend;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.RunCancelledException;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.spring.Guarded;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.slf4j.LoggerFactory;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.memory.ChatMemoryRepository;
import org.springframework.ai.chat.memory.InMemoryChatMemoryRepository;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.model.MessageAggregator;
import org.springframework.ai.chat.model.ToolContext;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.ai.tool.function.FunctionToolCallback;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

/** The guards next to what an ordinary Spring application has. */
@StatehouseTest
@Tag("cluster")
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
class GuardedApplicationTest {
    private final List<String> paid = new ArrayList<>();

    record Refund(String order, LocalDate day, UUID card, int cents) {}

    final class Refunds {
        @Tool(description = "Refunds an order")
        String refund(String order, LocalDate day, UUID card, int cents, ToolContext context) {
            paid.add(order);
            return "refunded";
        }
    }

    public static class Annotated {
        @Tool(description = "Refunds an order")
        @Guarded
        public String refund() {
            return "refunded";
        }
    }

    @AutoConfiguration(after = StatehouseAutoConfiguration.class)
    static class OtherMemory {
        @Bean
        InMemoryChatMemoryRepository other() {
            return new InMemoryChatMemoryRepository();
        }
    }

    @Test
    void argumentThatCannotBeConvertedLeavesTheKeyFree(StatehouseClient client) {
        Recorder recorder = Recorder.builder(client, "support")
                .guard("refund", Guard.perKey(a -> a.text("order")))
                .build();
        var function = FunctionToolCallback.builder("refund", (Refund refund) -> paid.add(refund.order()))
                .inputType(Refund.class)
                .build();
        Map.of("method", new Refunds(), "function", function).forEach((order, tool) -> {
            String card = UUID.randomUUID().toString();
            String valid =
                    "{\"order\":\"" + order + "\",\"day\":\"2031-03-07\",\"card\":\"" + card + "\",\"cents\":500}";
            for (String wrong : List.of(
                    valid.replace("2031-03-07", "next Friday"),
                    valid.replace(card, "mine"),
                    valid.replace(":500", ":99999999999"))) {
                assertThat(ask(recorder, tool, wrong, Map.of("tenant", "north")))
                        .contains("Not executed: invalid arguments");
            }
            if (tool instanceof Refunds) {
                assertThatThrownBy(() -> ask(recorder, tool, valid, Map.of())).isInstanceOf(GuardException.class);
            }
            ask(recorder, tool, valid, Map.of("tenant", "north"));
        });

        assertThat(paid).containsExactlyInAnyOrder("method", "function");
    }

    @Test
    void annotatedToolWithoutAProxyIsRefused(StatehouseClient client) {
        Recorder recorder = Recorder.builder(client, "support").build();
        for (Object tool : List.of(new Annotated(), List.of(new Annotated()), Mockito.spy(new Annotated()))) {
            assertThatThrownBy(() -> ask(recorder, tool, "{}", Map.of()))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContainingAll("Annotated.refund", "injected bean");
        }
        Annotated mock = Mockito.mock();
        Mockito.when(mock.refund()).thenReturn("mocked");

        assertThat(ask(recorder, new ProxyFactory(new Annotated()).getProxy(), "{}", Map.of()))
                .contains("refunded");
        assertThat(ask(recorder, mock, "{}", Map.of())).contains("mocked");
    }

    @Test
    void streamEndsWithTheRefusalOfItsBudget(StatehouseClient client) {
        client.agentLayer().budgets().set("agent:support", Budgets.Period.TOTAL, Spend.NONE.money("0.01"));
        ChatClient chat = StatehouseRuns.install(
                        ChatClient.builder(new RefundModel()),
                        Recorder.builder(client, "support").reserve("0.05").build())
                .defaultAdvisors(Chats.augmenting(request -> "documents"))
                .build();

        assertThatThrownBy(() -> Chats.say(chat, "hi", true)).isInstanceOf(StatehouseException.Refused.class);
    }

    @Test
    void applicationKeepsItsMemoryAndLogsNoErrorForAPause(StatehouseClient client) {
        var logger = (Logger) LoggerFactory.getLogger(MessageAggregator.class);
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        logger.addAppender(logged);
        Level level = logger.getLevel();
        logger.setLevel(Level.ERROR);
        Recorder recorder = Recorder.builder(client, "support")
                .guard("refund", Guard.perCall().approval(a -> true))
                .build();
        ChatClient chat = StatehouseRuns.install(
                        ChatClient.builder(new RefundModel()), recorder, Chats.tool("refund", input -> "sent"))
                .build();
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(StatehouseAutoConfiguration.class, OtherMemory.class))
                    .withBean(StatehouseClient.class, () -> client, definition -> definition.setDestroyMethodName(""))
                    .run(context -> {
                        assertThat(context.getBean(ChatMemoryRepository.class))
                                .isInstanceOf(InMemoryChatMemoryRepository.class);
                        assertThat(context).hasSingleBean(OpenAiStops.class);
                        assertThatThrownBy(() -> Chats.say(chat, "pay A 5", true))
                                .isInstanceOf(RunPausedException.class);
                    });
        } finally {
            logger.detachAppender(logged);
            logger.setLevel(level);
        }

        assertThat(logged.list).isEmpty();
    }

    @Test
    void otherMajorVersionOfSpringAiIsRefused() {
        assertThatThrownBy(() -> StatehouseAutoConfiguration.requireSupported("1.1.2"))
                .hasMessageContaining("needs Spring AI 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void stopEndsABlockingCallOfOpenAisClient(int retries, StatehouseClient client) throws Exception {
        Recorder recorder = Recorder.builder(client, "support").build();
        var answered = new CountDownLatch(1);
        try (var server = new ModelServer()) {
            server.script = request -> {
                recorder.stop("s");
                await().atMost(Duration.ofMinutes(1)).until(() -> answered.getCount() == 0);
                return ModelServer.text(request, "late", ModelServer.USAGE);
            };
            ChatClient chat = StatehouseRuns.install(ChatClient.builder(server.openAi(retries)), recorder)
                    .build();
            try {
                assertThat(CompletableFuture.supplyAsync(() -> Chats.say(chat, "hi", false)))
                        .failsWithin(Duration.ofSeconds(20))
                        .withThrowableThat()
                        .withCauseInstanceOf(RunCancelledException.class);
            } finally {
                answered.countDown();
            }
        }
    }

    private static String ask(Recorder recorder, Object tool, String arguments, Map<String, Object> context) {
        ChatModel model = new ChatModel() {
            @Override
            public ChatOptions getOptions() {
                return ToolCallingChatOptions.builder().build();
            }

            @Override
            public ChatResponse call(Prompt prompt) {
                var call = new AssistantMessage.ToolCall("c", "function", "refund", arguments);
                return new ChatResponse(List.of(new Generation(
                        prompt.getInstructions().get(prompt.getInstructions().size() - 1)
                                        instanceof ToolResponseMessage result
                                ? new AssistantMessage(
                                        result.getResponses().get(0).responseData())
                                : AssistantMessage.builder()
                                        .content("")
                                        .toolCalls(List.of(call))
                                        .build())));
            }
        };
        return requireNonNull(StatehouseRuns.install(ChatClient.builder(model), recorder, tool)
                .build()
                .prompt("Refund it")
                .toolContext(context)
                .advisors(StatehouseRuns.session(UUID.randomUUID().toString()))
                .call()
                .content());
    }
}
