package io.statehouse.springai;

import static io.statehouse.springai.Accessors.read;
import static io.statehouse.springai.Chats.budgeted;
import static io.statehouse.springai.Chats.money;
import static io.statehouse.springai.Chats.recorded;
import static io.statehouse.springai.Chats.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.genai.Client;
import com.google.genai.types.HttpOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Usage;
import io.statehouse.junit.StatehouseTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.ai.anthropic.AnthropicCacheOptions;
import org.springframework.ai.anthropic.AnthropicCacheStrategy;
import org.springframework.ai.anthropic.AnthropicCacheTtl;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.anthropic.AnthropicChatOptions;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.MessageType;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.google.genai.GoogleGenAiChatModel;
import org.springframework.ai.google.genai.GoogleGenAiChatOptions;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.openai.OpenAiChatOptions;
import org.springframework.ai.openai.responses.OpenAiResponsesChatModel;
import org.springframework.ai.openai.responses.OpenAiResponsesChatOptions;

/** Serves the responses of {@code clients/usage-cases.json} to the real provider clients, and checks the charges. */
@StatehouseTest
@Tag("cluster")
class RunUsageTest {
    /** By unit, the count that includes it. */
    private static final Map<String, String> PARENTS = Map.of(
            "cache_read", "input",
            "cache_write", "input",
            "input_audio_tokens", "input",
            "cache_write_1h_tokens", "cache_write",
            "output_audio_tokens", "output",
            "output_image_tokens", "output");

    /** Spring AI cannot request Anthropic's fast mode, and its Bedrock module is not a dependency. */
    static Stream<Arguments> cases() throws IOException {
        var table = Json.parse(Files.readString(Path.of("../../clients/usage-cases.json")))
                .toMap();
        return MessageCodec.<Map<?, ?>>all(table, "cases", one -> one).stream()
                .filter(one -> !text(one, "api").equals("bedrock")
                        && !text(one, "request").equals("fast"))
                .flatMap(one -> Stream.of("plain", "stream")
                        .map(mode -> Arguments.of(Named.of(text(one, "name"), one), mode, text(table, "reserve"))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void chargeIsTheProvidersBillOrMarkedAsAnEstimate(
            Map<?, ?> one, String mode, String reserve, StatehouseClient client) {
        boolean isStreamed = mode.equals("stream");
        Recorder recorder = budgeted(client)
                .reserve(reserve)
                .prices((name, usage) -> price(one, usage))
                .build();
        try (var server = new ModelServer()) {
            String body =
                    isStreamed ? events(one) : Json.of(one.get("response")).text();
            server.script = request -> new ModelServer.Reply(200, body, true);
            say(
                    StatehouseRuns.install(ChatClient.builder(model(one, server.url())), recorder)
                            .build(),
                    "hi",
                    isStreamed);
        }

        var estimate = Stream.of("spring-ai " + mode, "spring-ai", "*")
                .map(key -> text(one, "estimates." + key))
                .filter(amount -> !amount.isEmpty())
                .findFirst();
        assertThat(money(client, "spent")).isEqualByComparingTo(estimate.orElse(text(one, "cost")));
        assertThat(recorded(client, "llm_response", "metadata.extra.cost_basis"))
                .containsExactly(estimate.isPresent() ? "estimated" : "null");
    }

    private static @Nullable BigDecimal price(Map<?, ?> one, Usage usage) {
        boolean lacksTier = text(one, "request").equals("priority") && !"priority".equals(usage.serviceTier());
        if (lacksTier || !(one.get("rates") instanceof Map<?, ?> rates)) {
            return null;
        }
        Map<String, Long> counts = new HashMap<>(usage.units());
        counts.putAll(Map.of("input", usage.input(), "output", usage.output()));
        counts.putAll(Map.of("cache_read", usage.cacheRead(), "cache_write", usage.cacheWrite()));
        BigDecimal sum = BigDecimal.ZERO;
        for (Object key : rates.keySet()) {
            String unit = String.valueOf(key);
            String parent = PARENTS.get(unit);
            BigDecimal surcharge = new BigDecimal(text(rates, unit))
                    .subtract(new BigDecimal(parent == null ? "0" : text(rates, parent)));
            sum = sum.add(surcharge.multiply(BigDecimal.valueOf(counts.getOrDefault(unit, 0L), 6)));
        }
        return sum;
    }

    private static String events(Map<?, ?> one) {
        return MessageCodec.<Map<?, ?>>all(one, "events", event -> event).stream()
                .map(event -> (event.containsKey("type") ? "event: " + event.get("type") + "\n" : "") + "data: "
                        + Json.of(event).text() + "\n\n")
                .collect(Collectors.joining());
    }

    private static ChatModel model(Map<?, ?> one, String url) {
        String name = text(one, "model");
        String request = text(one, "request");
        return switch (text(one, "api")) {
            case "chat" ->
                OpenAiChatModel.builder()
                        .options(OpenAiChatOptions.builder()
                                .baseUrl(url)
                                .apiKey("test")
                                .model(name)
                                .serviceTier(request.equals("priority") ? request : "auto")
                                .build())
                        .build();
            case "responses" ->
                OpenAiResponsesChatModel.builder()
                        .options(OpenAiResponsesChatOptions.builder()
                                .baseUrl(url)
                                .apiKey("test")
                                .model(name)
                                .build())
                        .build();
            case "anthropic" -> {
                var lifetime = request.equals("cache_1h") ? AnthropicCacheTtl.ONE_HOUR : AnthropicCacheTtl.FIVE_MINUTES;
                var cache = AnthropicCacheOptions.builder()
                        .strategy(AnthropicCacheStrategy.CONVERSATION_HISTORY)
                        .messageTypeTtl(MessageType.USER, lifetime)
                        .build();
                yield AnthropicChatModel.builder()
                        .options(AnthropicChatOptions.builder()
                                .baseUrl(url)
                                .apiKey("test")
                                .model(name)
                                .cacheOptions(cache)
                                .build())
                        .build();
            }
            default ->
                GoogleGenAiChatModel.builder()
                        .genAiClient(Client.builder()
                                .apiKey("test")
                                .vertexAI(false)
                                .httpOptions(HttpOptions.builder().baseUrl(url).build())
                                .build())
                        .options(GoogleGenAiChatOptions.builder()
                                .model(name)
                                .googleSearchRetrieval(request.equals("google_search"))
                                .build())
                        .build();
        };
    }

    private static String text(Object root, String path) {
        return Objects.toString(read(root, path), "");
    }
}
