package io.statehouse.springai;

import static io.statehouse.springai.Accessors.count;
import static io.statehouse.springai.Accessors.read;

import io.statehouse.client.runs.Usage;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;

/**
 * Collects the usage of one model call from its response or its chunks. Spring AI's own counts mean different things for
 * different providers, and its aggregate of a stream drops the details, so this reads the providers' native usage too.
 */
final class UsageMeter {
    private static final String SPRING_AI = "org.springframework.ai.";

    /** The IDs of genai-prices for the packages of Spring AI that are named differently. */
    private static final Map<String, String> PROVIDERS =
            Map.of("bedrock", "aws", "mistralai", "mistral", "vertexai", "google");

    private static final Map<String, String> OPENAI_COMPATIBLE = Map.of(
            "openrouter.ai",
            "openrouter",
            "api.groq.com",
            "groq",
            "api.deepseek.com",
            "deepseek",
            "api.x.ai",
            "x-ai",
            ".azure.com",
            "azure",
            ".googleapis.com",
            "google");

    /** The units by their paths in a native usage. */
    private static final Map<String, String> UNITS = Map.of(
            "completionTokensDetails.reasoningTokens", "reasoning",
            "outputTokensDetails.reasoningTokens", "reasoning",
            "outputTokensDetails.thinkingTokens", "reasoning",
            "thoughtsTokenCount", "reasoning",
            "promptTokensDetails.audioTokens", "input_audio_tokens",
            "promptTokensDetails.imageTokens", "input_image_tokens",
            "completionTokensDetails.audioTokens", "output_audio_tokens",
            "cacheCreation.ephemeral1hInputTokens", "cache_write_1h_tokens",
            "serverToolUse.webSearchRequests", "web_searches");

    private final @Nullable ChatOptions options;

    /** Holds the largest count of each kind, because those of a stream are cumulative. */
    private final Map<String, Long> counts = new HashMap<>();

    private @Nullable Object tier;
    private @Nullable BigDecimal cost;
    private boolean hasResponse;

    UsageMeter(@Nullable ChatOptions options) {
        this.options = options;
    }

    synchronized void add(@Nullable ChatResponse response) {
        hasResponse = true;
        Object usage = read(response, "getMetadata.getUsage");
        Object details = read(usage, "getNativeUsage");
        if (details == null && count(usage, "getTotalTokens", "getPromptTokens", "getCompletionTokens") == 0) {
            return;
        }
        addTokens(usage, details);
        UNITS.forEach((path, unit) -> note(unit, count(details, path)));
        addModalities(read(details, "promptTokensDetails"), "input_", "_tokens");
        addModalities(read(details, "candidatesTokensDetails"), "output_", "_tokens");
        addModalities(read(details, "cacheTokensDetails"), "cache_", "_read_tokens");
        Object reportedTier = read(details, "serviceTier");
        tier = reportedTier == null ? tier : reportedTier;
        addCost(read(details, "_additionalProperties"));
    }

    synchronized boolean hasResponse() {
        return hasResponse;
    }

    synchronized Usage usage() {
        Map<String, Long> units = new HashMap<>(counts);
        units.keySet().removeAll(Set.of("input", "output", "cache_read", "cache_write"));
        Object used = tier == null ? read(options, "getServiceTier") : tier;
        return new Usage(
                count(counts, "input"),
                count(counts, "output"),
                count(counts, "cache_read"),
                count(counts, "cache_write"),
                units,
                provider(),
                used == null ? null : used.toString().toLowerCase(Locale.ROOT),
                cost);
    }

    private void addTokens(@Nullable Object usage, @Nullable Object details) {
        long cacheRead = Math.max(
                count(usage, "getCacheReadInputTokens"),
                count(details, "cacheReadInputTokens", "cachedContentTokenCount", "promptTokensDetails.cachedTokens"));
        long cacheWrite = Math.max(
                count(usage, "getCacheWriteInputTokens"),
                count(
                        details,
                        "cacheCreationInputTokens",
                        "cacheWriteInputTokens",
                        "promptTokensDetails.cacheWriteTokens"));
        long cached = cacheRead + cacheWrite;
        long input = count(usage, "getPromptTokens") + count(details, "toolUsePromptTokenCount");
        long output = count(usage, "getCompletionTokens") + count(details, "thoughtsTokenCount");
        long total = count(usage, "getTotalTokens");
        // Anthropic and Bedrock leave cached tokens out of the input, and only some versions of Spring AI add them.
        boolean isNativeCount =
                count(details, "cacheReadInputTokens", "cacheCreationInputTokens", "cacheWriteInputTokens") > 0
                        && input == count(details, "inputTokens");
        if (isNativeCount || input < cached || total == input + cached + output) {
            input += cached;
        }
        note("input", input);
        // Without Gemini's extended usage, only the total includes the thinking tokens.
        note("output", input > 0 ? Math.max(output, total - input) : output);
        note("cache_read", cacheRead);
        note("cache_write", cacheWrite);
    }

    private void addModalities(@Nullable Object details, String prefix, String suffix) {
        if (details instanceof List<?> modalities) {
            for (Object one : modalities) {
                String modality = String.valueOf(read(one, "modality")).toLowerCase(Locale.ROOT);
                if (Set.of("audio", "image", "video").contains(modality)) {
                    note(prefix + modality + suffix, count(one, "tokenCount"));
                }
            }
        }
    }

    /** With the customer's own provider key, OpenRouter's cost is only its fee. */
    private void addCost(@Nullable Object extra) {
        if (read(extra, "cost.asNumber") instanceof Number reported && Double.isFinite(reported.doubleValue())) {
            cost = BigDecimal.valueOf(reported.doubleValue());
            if (Boolean.TRUE.equals(read(extra, "is_byok.asBoolean"))) {
                cost = read(extra, "cost_details.asObject.upstream_inference_cost.asNumber") instanceof Number upstream
                                && Double.isFinite(upstream.doubleValue())
                        ? cost.add(BigDecimal.valueOf(upstream.doubleValue()))
                        : null;
            }
        }
    }

    private void note(String name, long count) {
        if (count > 0) {
            counts.merge(name, count, Math::max);
        }
    }

    private @Nullable String provider() {
        String type = options == null ? "" : options.getClass().getName();
        if (!type.startsWith(SPRING_AI) || type.contains(".Default")) {
            return null;
        }
        String module = type.substring(SPRING_AI.length()).split("\\.", -1)[0];
        String url = String.valueOf(read(options, "getBaseUrl"));
        return OPENAI_COMPATIBLE.entrySet().stream()
                .filter(host -> url.contains(host.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(PROVIDERS.getOrDefault(module, module));
    }
}
