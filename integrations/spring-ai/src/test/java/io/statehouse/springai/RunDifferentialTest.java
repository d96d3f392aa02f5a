package io.statehouse.springai;

import static io.statehouse.springai.Chats.answer;
import static io.statehouse.springai.Chats.augmenting;
import static io.statehouse.springai.Chats.budgeted;
import static io.statehouse.springai.Chats.money;
import static io.statehouse.springai.Chats.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Secrets;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.springai.ModelServer.Reply;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.client.advisor.StructuredOutputValidationAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.tool.annotation.Tool;
import reactor.core.publisher.Mono;

/** Runs generated agents without a recorder, with one, and with one whose node is down. Set {@code -Dseeds} for more. */
@StatehouseTest
@Tag("cluster")
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
class RunDifferentialTest {
    private static final int SEEDS = Integer.getInteger("seeds", 16);
    private static final List<String> TOOLS =
            List.of("echo", "echo", "add", "direct", "nothing", "reject", "crash", "delegate", "delegate");
    private static final List<String> VALUES = List.of(
            "{\"a\":1}",
            "{\"a\":2}",
            "{ \"a\": 1e999 }",
            "",
            "{\"a\":",
            "null",
            "{\"a\":\"\\ud800 \\u0000 é\"}",
            "{\"a\":\"poison\"}",
            "{\"a\":\"sk-" + "a1".repeat(15) + "\"}",
            "{\"a\":".repeat(199) + "1" + "}".repeat(199),
            "[".repeat(254) + "]".repeat(254));

    private final AtomicInteger rejected = new AtomicInteger();
    private final ModelServer server = new ModelServer();
    private final ChatModel model = server.openAi();

    @AfterEach
    void stop() {
        server.close();
    }

    private enum Mode {
        CALL,
        ENTITY,
        VALIDATED,
        STREAM,
        CANCEL
    }

    record Sum(int a) {}

    static final class Methods {
        @Tool(description = "Adds one")
        Sum add(int a) {
            return new Sum(a + 1);
        }

        @Tool(description = "Ends the turn", returnDirect = true)
        String direct() {
            return "direct";
        }

        @Tool(description = "Returns nothing")
        void nothing() {}
    }

    /** Tries a failed model call again, and then falls back to another model. */
    private static final class Fallback implements CallAdvisor {
        @Override
        public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
            ChatOptions other = Objects.requireNonNull(request.prompt().getOptions())
                    .mutate()
                    .model("other")
                    .build();
            var fallback = request.mutate()
                    .prompt(new Prompt(request.prompt().getInstructions(), other))
                    .build();
            return Objects.requireNonNull(
                    Mono.fromSupplier(() -> chain.copy(this).nextCall(request))
                            .retry(1)
                            .onErrorResume(any -> Mono.just(chain.copy(this).nextCall(fallback)))
                            .block());
        }

        @Override
        public String getName() {
            return "fallback";
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void recordingChangesNothing(StatehouseClient client) throws IOException {
        try (var port = new Socket();
                Recorder up = recorder(budgeted(client))) {
            port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (var unreachable = StatehouseClient.connect(
                    ClientOptions.of("127.0.0.1:" + port.getLocalPort()).callTimeout(Duration.ofMillis(200)))) {
                Recorder down = recorder(Recorder.builder(unreachable, "support"));
                int billed = 0;
                try {
                    for (int seed = 0; seed < SEEDS; seed++) {
                        List<String> expected = observe(seed, null);
                        assertThat(observe(seed, up)).as("seed %d", seed).containsExactlyElementsOf(expected);
                        assertThat(StatehouseRunsTest.types(client, "s" + seed))
                                .as("events of seed %d", seed)
                                .doesNotContain("gap")
                                .filteredOn("llm_request"::equals)
                                .isNotEmpty();
                        billed += server.requests.size() - rejected.get();
                        assertThat(observe(seed, down))
                                .as("seed %d, node down", seed)
                                .containsExactlyElementsOf(expected);
                    }
                } finally {
                    assertThatThrownBy(down::close).isInstanceOf(StatehouseException.class);
                }
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> money(client, "reserved").signum() == 0);
                assertThat(money(client, "spent")).isEqualByComparingTo(BigDecimal.valueOf(5L * billed, 2));
            }
        }
    }

    private static Recorder recorder(Recorder.Builder builder) {
        return builder.guard("refund", Guard.perCall())
                .mask(value -> {
                    if (value.text().contains("poison")) {
                        throw new IllegalStateException("poison");
                    }
                    return Secrets.mask(value);
                })
                .build();
    }

    /** Returns the tool calls, chunks, outputs, exceptions and model requests of two turns. */
    private List<String> observe(int seed, @Nullable Recorder recorder) {
        var random = new Random(seed * 7919L);
        List<String> seen = new CopyOnWriteArrayList<>();
        ChatClient chat = agent(random, recorder, seen);
        server.requests.clear();
        rejected.set(0);
        for (int turn = 0; turn < 2; turn++) {
            Mode mode = pick(random, List.of(Mode.values()));
            var request =
                    chat.prompt(new Prompt(turn + pick(random, VALUES))).advisors(StatehouseRuns.session("s" + seed));
            server.script = body -> reply(random, body, mode);
            try {
                seen.add(String.valueOf(send(request, mode, seen)));
            } catch (RuntimeException failure) {
                seen.add(failure.toString());
            }
        }
        seen.addAll(server.requests);
        return seen;
    }

    private ChatClient agent(Random random, @Nullable Recorder recorder, List<String> seen) {
        ChatClient inner = (recorder == null
                        ? ChatClient.builder(model)
                        : StatehouseRuns.inheritGuards(ChatClient.builder(model)))
                .build();
        boolean isInnerStreamed = random.nextBoolean();
        Object[] tools = {
            new Methods(),
            tool("refund", input -> "never called"),
            tool("echo", input -> {
                seen.add(input);
                return input;
            }),
            tool("reject", input -> {
                throw new IllegalArgumentException(input);
            }),
            tool("crash", input -> {
                throw new IllegalStateException(input);
            }),
            tool("delegate", input -> answer(inner.prompt("task"), isInnerStreamed))
        };
        ChatClient.Builder builder = ChatClient.builder(model);
        if (random.nextBoolean()) {
            builder.defaultAdvisors(MessageChatMemoryAdvisor.builder(
                            MessageWindowChatMemory.builder().build())
                    .build());
        }
        if (random.nextBoolean()) {
            builder.defaultSystem("Be kind.").defaultAdvisors(new Fallback());
        }
        if (random.nextInt(3) == 0) {
            builder.defaultAdvisors(augmenting(request -> answer(inner.prompt("summarize"), isInnerStreamed)));
        }
        return (recorder == null ? builder.defaultTools(tools) : StatehouseRuns.install(builder, recorder, tools))
                .build();
    }

    private static @Nullable Object send(ChatClient.ChatClientRequestSpec request, Mode mode, List<String> seen) {
        return switch (mode) {
            case CALL -> describe(request.call().chatClientResponse());
            case ENTITY -> request.call().entity(Sum.class);
            case VALIDATED ->
                request.advisors(StructuredOutputValidationAdvisor.builder()
                                .outputType(Sum.class)
                                .maxRepeatAttempts(1)
                                .build())
                        .call()
                        .entity(Sum.class);
            case STREAM ->
                request.stream()
                        .chatClientResponse()
                        .map(RunDifferentialTest::describe)
                        .doOnNext(seen::add)
                        .blockLast();
            case CANCEL -> request.stream().content().blockFirst();
        };
    }

    private static String describe(ChatClientResponse given) {
        ChatResponse response = Objects.requireNonNull(given.chatResponse());
        return new TreeSet<>(given.context().keySet()) + " " + response.getResults()
                + response.getMetadata().getUsage();
    }

    private Reply reply(Random random, String request, Mode mode) {
        boolean hasTools = request.contains("\"tools\"");
        int choice = random.nextInt(12);
        if (choice < 2) {
            rejected.addAndGet(choice);
            return ModelServer.error(choice == 0 ? 500 : 429);
        }
        if (hasTools && choice < 8) {
            return ModelServer.calls(
                    request, pick(random, TOOLS), pick(random, VALUES), pick(random, TOOLS), pick(random, VALUES));
        }
        return hasTools && mode == Mode.CANCEL
                ? ModelServer.endless()
                : ModelServer.text(request, pick(random, VALUES), ModelServer.USAGE);
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
