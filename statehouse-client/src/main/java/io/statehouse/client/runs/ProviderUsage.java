package io.statehouse.client.runs;

import io.statehouse.client.runs.Bill.Accuracy;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Maps a provider's raw response to its bill. {@code usage-cases.json} holds the cases that all clients share. */
final class ProviderUsage {
    /** xAI reports costs in ticks of 10^-10 USD. */
    private static final int TICK_DECIMALS = 10;

    private static final Pattern WORD_START = Pattern.compile("_(.)");

    private final BiFunction<Object, String, @Nullable Object> member;
    private final Map<String, Long> units = new HashMap<>();
    private long input;
    private long output;
    private long cacheRead;
    private long cacheWrite;
    private Accuracy accuracy = Accuracy.EXACT;

    ProviderUsage(BiFunction<Object, String, @Nullable Object> member) {
        this.member = member;
    }

    /** Reads a response. Call it once. */
    Bill bill(Object response) {
        Object raw = first(response, "usage", "usage_metadata");
        BigDecimal cost = reportedCost(raw);
        addCounts(raw);
        if (!hasOpenAiFormat(raw)) {
            addIterations(raw);
        }
        if (!units.containsKey("web_searches")) {
            addSearches(response);
        }
        Object tier = first(response, "usage.service_tier", "usage_metadata.service_tier", "service_tier");
        String tierName = tier == null ? null : tier.toString().toLowerCase(Locale.ROOT);
        if ("fast".equals(String.valueOf(at(raw, "speed")))) {
            // Usage has no speed, and the price function must be able to tell.
            tierName = "fast";
        }
        return new Bill(new Usage(input, output, cacheRead, cacheWrite, units, null, tierName, cost), accuracy);
    }

    private @Nullable BigDecimal reportedCost(@Nullable Object raw) {
        BigDecimal ticks = amount(at(raw, "cost_in_usd_ticks"));
        if (ticks != null) {
            return ticks.movePointLeft(TICK_DECIMALS);
        }
        BigDecimal cost = amount(first(raw, "cost.total_cost", "cost"));
        BigDecimal upstream = amount(at(raw, "cost_details.upstream_inference_cost"));
        // With the customer's own key, OpenRouter's cost is only its fee.
        BigDecimal fee = cost == null ? BigDecimal.ZERO : cost;
        boolean isOwnKey =
                at(raw, "is_byok") instanceof Boolean stated ? stated : upstream != null && upstream.compareTo(fee) > 0;
        if (!isOwnKey) {
            return cost;
        }
        if (upstream == null) {
            accuracy = Accuracy.APPROXIMATE;
            return null;
        }
        return upstream.add(fee);
    }

    private void addCounts(@Nullable Object raw) {
        Object sent = first(raw, "prompt_tokens_details", "input_tokens_details");
        Object received = first(raw, "completion_tokens_details", "output_tokens_details", "candidates_tokens_details");
        long read = Math.max(
                count(sent, "cached_tokens"), count(raw, "cache_read_input_tokens", "cached_content_token_count"));
        long written = Math.max(
                count(sent, "cache_write_tokens"),
                count(raw, "cache_creation_input_tokens", "cache_write_input_tokens"));
        long thoughts = count(raw, "thoughts_token_count");
        long reasoning = thoughts + count(received, "reasoning_tokens", "thinking_tokens");
        long in = count(raw, "prompt_tokens", "input_tokens", "prompt_token_count")
                + count(raw, "tool_use_prompt_token_count");
        long out = count(raw, "completion_tokens", "output_tokens", "candidates_token_count") + thoughts;
        if (!hasOpenAiFormat(raw) && count(raw, "prompt_token_count") == 0) {
            // Anthropic and Bedrock leave cached tokens out of the input.
            in += read + written;
        }
        // Only the total has xAI's reasoning, Gemini's thinking in other formats, and some gateways' cached tokens.
        long rest = in == 0 ? 0 : Math.max(count(raw, "total_tokens", "total_token_count") - in - out, 0);
        boolean isCache = rest == read + written && rest != reasoning;
        input += in + (isCache ? rest : 0);
        output += out + (isCache ? 0 : rest);
        cacheRead += read;
        cacheWrite += written;
        add("reasoning", reasoning);
        add(
                "cache_write_1h_tokens",
                count(
                        raw,
                        "cache_creation.ephemeral_1h_input_tokens",
                        "cache_details.1h.input_tokens",
                        "prompt_tokens_details.cache_creation_token_details.ephemeral_1h_input_tokens"));
        add("output_citation_tokens", count(raw, "citation_tokens"));
        add("web_searches", count(raw, "server_tool_use.web_search_requests", "num_search_queries"));
        for (String kind : List.of("audio", "image", "video")) {
            String[] paths = {kind + "_tokens", kind + ".token_count"};
            add("input_" + kind + "_tokens", count(sent, paths));
            add("output_" + kind + "_tokens", count(received, paths));
            add("cache_" + kind + "_read_tokens", count(at(raw, "cache_tokens_details"), paths));
        }
    }

    /** Adds the steps that Anthropic's top-level counts omit. Those of another model have rates that are unknown here. */
    private void addIterations(@Nullable Object raw) {
        long unexplained = output;
        boolean hasOtherModel = false;
        for (Object step : items(raw, "iterations")) {
            String type = String.valueOf(at(step, "type"));
            if (Set.of("message", "fallback_message").contains(type)) {
                unexplained -= count(step, "output_tokens");
            } else {
                addCounts(step);
                hasOtherModel |= !type.equals("compaction");
            }
        }
        // Output beyond the top-level count is from a model that declined before a fallback.
        if (hasOtherModel || unexplained < 0) {
            accuracy = Accuracy.LOWER_BOUND;
        }
    }

    private void addSearches(Object response) {
        for (Object item : items(response, "output")) {
            // Opening a page is free.
            if (Objects.toString(at(item, "action.type"), "search").equals("search")) {
                add("web_searches", "web_search_call".equals(at(item, "type")) ? 1 : 0);
                add("storage_searches", "file_search_call".equals(at(item, "type")) ? 1 : 0);
            }
        }
        for (Object candidate : items(response, "candidates")) {
            add(
                    "web_searches",
                    items(candidate, "grounding_metadata.web_search_queries").size());
        }
    }

    private boolean hasOpenAiFormat(@Nullable Object raw) {
        return first(raw, "prompt_tokens", "input_tokens_details") != null;
    }

    private void add(String unit, long count) {
        if (count > 0) {
            units.merge(unit, count, Long::sum);
        }
    }

    private long count(@Nullable Object root, String... paths) {
        for (String path : paths) {
            if (at(root, path) instanceof Number number && number.longValue() > 0) {
                return number.longValue();
            }
        }
        return 0;
    }

    private static @Nullable BigDecimal amount(@Nullable Object value) {
        return value instanceof Number number && Double.isFinite(number.doubleValue()) && number.doubleValue() >= 0
                ? new BigDecimal(number.toString())
                : null;
    }

    private List<?> items(@Nullable Object root, String path) {
        return at(root, path) instanceof List<?> list ? list : List.of();
    }

    private @Nullable Object first(@Nullable Object root, String... paths) {
        for (String path : paths) {
            Object value = at(root, path);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** Follows a dotted path. In a list, a name selects a modality or a time to live. */
    private @Nullable Object at(@Nullable Object root, String path) {
        Object value = root;
        for (String name : path.split("\\.", -1)) {
            if (value instanceof List<?> list) {
                value = list.stream()
                        .filter(one -> name.equalsIgnoreCase(String.valueOf(first(one, "modality", "ttl"))))
                        .findFirst()
                        .orElse(null);
            } else if (value != null) {
                Object found = member.apply(value, name);
                value = found != null ? found : member.apply(value, camelCase(name));
            }
        }
        return value;
    }

    private static String camelCase(String name) {
        return WORD_START.matcher(name).replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
    }
}
