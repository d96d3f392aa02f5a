package io.statehouse.springai;

import static io.statehouse.springai.Chats.answer;
import static io.statehouse.springai.Chats.augmenting;
import static io.statehouse.springai.Chats.budgeted;
import static io.statehouse.springai.Chats.money;
import static io.statehouse.springai.Chats.recorded;
import static io.statehouse.springai.Chats.say;
import static io.statehouse.springai.Chats.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.genai.Client;
import com.google.genai.types.HttpOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.Usage;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.springai.ModelServer.Reply;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.anthropic.AnthropicChatOptions;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.metadata.DefaultUsage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.google.genai.GoogleGenAiChatModel;
import org.springframework.ai.google.genai.GoogleGenAiChatOptions;

/** Checks the charges for calls through the real provider clients. */
@StatehouseTest
@Tag("cluster")
class RunCostsTest {
    private final List<Usage> priced = new CopyOnWriteArrayList<>();
    private final ModelServer server = new ModelServer();
    private final ChatModel model = server.openAi();

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void priceFunctionGetsEveryUnitAndPrecedesAReportedCost(boolean isStreamed, StatehouseClient client) {
        server.script = request -> ModelServer.text(
                request,
                "hello",
                "{'prompt_tokens':100,'completion_tokens':10,'total_tokens':110,'cost':0.002,"
                        + "'prompt_tokens_details':{'cached_tokens':40,'audio_tokens':30},"
                        + "'completion_tokens_details':{'reasoning_tokens':4}}");

        say(chat(client, model).build(), "one", isStreamed);
        say(
                StatehouseRuns.install(
                                ChatClient.builder(model), budgeted(client).build())
                        .build(),
                "two",
                isStreamed);

        assertThat(priced)
                .containsExactly(new Usage(
                        100,
                        10,
                        40,
                        0,
                        Map.of("input_audio_tokens", 30L, "reasoning", 4L),
                        "openai",
                        "flex",
                        new BigDecimal("0.002")));
        assertThat(money(client, "spent")).isEqualByComparingTo("0.012");
        assertThat(recorded(client, "llm_response", "metadata.model")).containsOnly("gpt-1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anthropicInputIncludesTheCache(boolean isStreamed, StatehouseClient client) {
        String searches = "'output_tokens':5,'server_tool_use':{'web_search_requests':2}";
        String message = "{'id':'m','type':'message','role':'assistant','model':'claude','stop_reason':'end_turn',"
                + "'content':[{'type':'text','text':'hi'}],'usage':{'input_tokens':10,'cache_read_input_tokens':200,"
                + "'cache_creation_input_tokens':3000,'cache_creation':{'ephemeral_1h_input_tokens':3000}," + searches
                + "}}";
        String stream = "event: message_start\ndata: {'type':'message_start','message':" + message + "}\n\n"
                + "event: message_delta\ndata: {'type':'message_delta','delta':{'stop_reason':'end_turn'},'usage':{"
                + searches + "}}\n\n";
        server.script = request -> Reply.of(200, isStreamed ? stream : message);
        var options = AnthropicChatOptions.builder()
                .baseUrl(server.url())
                .apiKey("test")
                .maxRetries(0)
                .build();

        say(chat(client, AnthropicChatModel.builder().options(options).build()).build(), "hi", isStreamed);

        // Spring AI drops the lifetimes of a stream's cache writes.
        Map<String, Long> units =
                isStreamed ? Map.of("web_searches", 2L) : Map.of("web_searches", 2L, "cache_write_1h_tokens", 3000L);
        assertThat(priced).containsExactly(new Usage(3210, 5, 200, 3000, units, "anthropic", null, null));
    }

    @ParameterizedTest
    @CsvSource({"false,true", "true,true", "false,false"})
    void geminiOutputIncludesThinking(boolean isStreamed, boolean isExtended, StatehouseClient client) {
        String body = "{'candidates':[{'content':{'role':'model','parts':[{'text':'hi'}]},'finishReason':'STOP'}],"
                + "'modelVersion':'gemini','usageMetadata':{'promptTokenCount':100,'candidatesTokenCount':10,"
                + "'thoughtsTokenCount':900,'totalTokenCount':1010,"
                + "'promptTokensDetails':[{'modality':'AUDIO','tokenCount':60}]}}";
        server.script = request -> Reply.of(200, isStreamed ? "data: " + body + "\n\n" : body);
        try (Client google = Client.builder()
                .apiKey("test")
                .vertexAI(false)
                .httpOptions(HttpOptions.builder().baseUrl(server.url()).build())
                .build()) {
            var options = GoogleGenAiChatOptions.builder()
                    .model("gemini")
                    .includeExtendedUsageMetadata(isExtended)
                    .build();
            say(
                    chat(
                                    client,
                                    GoogleGenAiChatModel.builder()
                                            .genAiClient(google)
                                            .options(options)
                                            .build())
                            .build(),
                    "hi",
                    isStreamed);
        }

        Map<String, Long> units = isExtended ? Map.of("reasoning", 900L, "input_audio_tokens", 60L) : Map.of();
        assertThat(priced).containsExactly(new Usage(100, 910, 0, 0, units, "google", null, null));
    }

    /** Bedrock counts cached tokens only in the total; a module may also leave them out of that, or add them to both. */
    @ParameterizedTest
    @CsvSource({"500,705", "500,505", "700,705"})
    void cachedInputCountsOnce(int prompt, int total) {
        var meter = new UsageMeter(new Prompt("hi"));
        var usage =
                new DefaultUsage(prompt, 5, total, Map.of("inputTokens", 500, "cacheReadInputTokens", 200), 200L, null);

        meter.add(new ChatResponse(
                List.of(), ChatResponseMetadata.builder().usage(usage).build()));

        assertThat(meter.usage()).isEqualTo(new Usage(700, 5, 200, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "429,false,0",
        "503,true,0",
        "0,false,0",
        "0,true,0",
        "500,false,0.05",
        "504,true,0.05",
        "200,false,0.05"
    })
    void failureIsFreeOnlyIfTheProviderDidNoWork(
            int status, boolean isStreamed, String charge, StatehouseClient client) {
        server.script = request -> ModelServer.error(status);
        if (status == 0) {
            server.close();
        }

        assertThatThrownBy(() -> say(chat(client, model).build(), "hi", isStreamed))
                .hasStackTraceContaining("com.openai.errors");

        assertThat(money(client, "spent")).isEqualByComparingTo(charge);
        assertThat(money(client, "reserved")).isZero();
    }

    @Test
    void abortedStreamIsChargedAsAnEstimate(StatehouseClient client) {
        server.script = request -> ModelServer.endless();

        assertThat(chat(client, model).build().prompt("hi").advisors(StatehouseRuns.session("s")).stream()
                        .content()
                        .blockFirst())
                .isEqualTo("a");

        await().atMost(Duration.ofMinutes(1))
                .until(() -> money(client, "reserved").signum() == 0);
        assertThat(money(client, "spent")).isEqualByComparingTo("0.05");
        assertThat(recorded(client, "error", "metadata.extra.cost_basis")).containsExactly("estimated");
    }

    @Test
    void unknownCostIsNotZero(StatehouseClient client) {
        server.script = request -> ModelServer.text(request, "hello", "null");

        say(chat(client, model).build(), "one", false);
        say(
                StatehouseRuns.install(
                                ChatClient.builder(model),
                                Recorder.builder(client, "support").build())
                        .build(),
                "two",
                false);

        assertThat(recorded(client, "llm_response", "metadata.extra.cost_basis"))
                .containsExactly("estimated", "unknown");
        assertThat(recorded(client, "llm_response", "metadata.cost_usd")).containsExactly("0.05", "null");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callsOutsideTheMainLoopAreChargedOnceAndRerun(boolean isStreamed, StatehouseClient client) {
        server.script = request -> request.contains("\"tools\"") && !request.contains("tool_call_id")
                ? ModelServer.calls(request, "ask", "{}")
                : ModelServer.text(request, "hello", ModelServer.USAGE);
        ChatModel direct = StatehouseRuns.recorded(model);
        ChatClient inner = StatehouseRuns.inheritGuards(StatehouseRuns.inheritGuards(ChatClient.builder(direct)))
                .build();
        ChatClient chat = chat(client, direct)
                .defaultTools(tool(
                        "ask",
                        any -> answer(inner.prompt("subagent"), isStreamed)
                                + (isStreamed
                                        ? direct.stream("direct")
                                                .collect(Collectors.joining())
                                                .block()
                                        : direct.call("direct"))))
                .defaultAdvisors(augmenting(request -> answer(inner.prompt("summarize"), false)
                        + CompletableFuture.supplyAsync(
                                        () -> StatehouseRuns.within(request.context(), () -> direct.call("rank")))
                                .join()))
                .build();

        say(chat, "go", isStreamed);
        answer(inner.prompt("outside the run"), isStreamed);
        Recording.fetch(client, "s").rerun().live("ask").run(script -> {
            assertThat(script.inputs()).containsExactly("go");
            answer(chat.prompt("go").advisors(StatehouseRuns.session(script.sessionId())), isStreamed);
        });

        assertThat(server.requests).hasSize(7);
        assertThat(money(client, "spent")).isEqualByComparingTo("0.06");
        assertThat(recorded(client, "user_message", "payload.prompt")).containsExactly("go");
    }

    private ChatClient.Builder chat(StatehouseClient client, ChatModel provider) {
        return StatehouseRuns.install(
                ChatClient.builder(provider),
                budgeted(client)
                        .prices((name, usage) -> {
                            priced.add(usage);
                            return new BigDecimal("0.01");
                        })
                        .build());
    }
}
