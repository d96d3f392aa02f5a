package io.statehouse.springai;

import static io.statehouse.springai.Accessors.count;
import static io.statehouse.springai.Accessors.read;

import io.statehouse.client.runs.Bill;
import io.statehouse.client.runs.Bill.Accuracy;
import io.statehouse.client.runs.Usage;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.metadata.ChatGenerationMetadata;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;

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

    private static final String HOSTED_CALLS = "openai.responses.hosted_tool_calls";

    private final Prompt prompt;
    private final @Nullable ChatOptions options;

    /** Holds the largest count of each kind, because those of a stream are cumulative. */
    private final Map<String, Long> counts = new HashMap<>();

    private @Nullable Object tier;
    private @Nullable BigDecimal cost;
    private @Nullable Object nativeUsage;
    private Accuracy accuracy = Accuracy.EXACT;
    private boolean hasResponse;

    UsageMeter(Prompt prompt) {
        this.prompt = prompt;
        this.options = prompt.getOptions();
    }

    synchronized void add(@Nullable ChatResponse response) {
        hasResponse = true;
        if (read(response, "getResult.getMetadata") instanceof ChatGenerationMetadata about
                && about.get(HOSTED_CALLS) instanceof List<?> calls) {
            Usage searches = Bill.of(Map.of("output", calls), Accessors::field).usage();
            // Spring AI drops the action that tells a search from the opening of a page, which is free.
            include(new Bill(searches, searches.unit("web_searches") > 0 ? Accuracy.APPROXIMATE : Accuracy.EXACT));
        }
        Object usage = read(response, "getMetadata.getUsage");
        Object details = read(usage, "getNativeUsage");
        if (details == null && count(usage, "getTotalTokens", "getPromptTokens", "getCompletionTokens") == 0) {
            return;
        }
        nativeUsage = details;
        Bill bill = Bill.of(details == null ? Map.of() : Map.of("usage", details), Accessors::field);
        include(bill);
        addTokens(usage, bill.usage());
    }

    synchronized Accuracy accuracy() {
        if (accuracy == Accuracy.LOWER_BOUND || DroppedUsage.mayLackSearches(prompt)) {
            return Accuracy.LOWER_BOUND;
        }
        return DroppedUsage.assumed(prompt, counts, nativeUsage).isEmpty() ? accuracy : Accuracy.APPROXIMATE;
    }

    synchronized boolean hasResponse() {
        return hasResponse;
    }

    synchronized Usage usage() {
        Map<String, Long> units = new HashMap<>(counts);
        units.keySet().removeAll(Set.of("input", "output", "cache_read", "cache_write"));
        units.putAll(DroppedUsage.assumed(prompt, counts, nativeUsage));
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

    private void include(Bill bill) {
        Usage usage = bill.usage();
        note("input", usage.input());
        note("output", usage.output());
        note("cache_read", usage.cacheRead());
        note("cache_write", usage.cacheWrite());
        usage.units().forEach(this::note);
        tier = usage.serviceTier() == null ? tier : usage.serviceTier();
        cost = usage.reportedCost() == null ? cost : usage.reportedCost();
        accuracy = bill.accuracy().compareTo(accuracy) > 0 ? bill.accuracy() : accuracy;
    }

    /** Adds Spring AI's own counts, since a native usage may be absent or have only the output. */
    private void addTokens(@Nullable Object usage, Usage known) {
        long cacheRead = count(usage, "getCacheReadInputTokens");
        long cacheWrite = count(usage, "getCacheWriteInputTokens");
        long cached = cacheRead + cacheWrite;
        long input = count(usage, "getPromptTokens");
        long output = Math.max(count(usage, "getCompletionTokens"), known.output());
        long total = count(usage, "getTotalTokens");
        // Anthropic and Bedrock leave cached tokens out of the input, and only some versions of Spring AI add them.
        if (input < cached || total == input + cached + output) {
            input += cached;
        }
        input = Math.max(input, known.input());
        note("input", input);
        // Without Gemini's extended usage, only the total includes the thinking tokens.
        note("output", input > 0 ? Math.max(output, total - input) : output);
        note("cache_read", cacheRead);
        note("cache_write", cacheWrite);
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
