package io.statehouse.client.runs;

import java.math.BigDecimal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines the price of one model call, apart from the model.
 *
 * @param input the input tokens, including cached ones
 * @param output the output tokens, including reasoning
 * @param cacheRead the input tokens that were read from the provider's cache
 * @param cacheWrite the input tokens that were written to it
 * @param units further counts, such as {@code reasoning}, {@code input_audio_tokens}, {@code cache_write_1h_tokens} and
 *     {@code web_searches}; their tokens are included in the counts above
 * @param provider the provider, such as {@code anthropic}, if it is known
 * @param serviceTier the service tier, such as {@code priority}, if it is known
 * @param reportedCost the cost in USD, if the provider reported it
 */
public record Usage(
        long input,
        long output,
        long cacheRead,
        long cacheWrite,
        Map<String, Long> units,
        @Nullable String provider,
        @Nullable String serviceTier,
        @Nullable BigDecimal reportedCost) {
    /** The usage of a call for which the provider reported none. */
    public static final Usage UNKNOWN = new Usage(0, 0, 0, 0);

    /** Copies the units. */
    public Usage {
        units = Map.copyOf(units);
    }

    /**
     * Creates a usage that has only tokens.
     *
     * @param input the input tokens, including cached ones
     * @param output the output tokens, including reasoning
     * @param cacheRead the input tokens that were read from the provider's cache
     * @param cacheWrite the input tokens that were written to it
     */
    public Usage(long input, long output, long cacheRead, long cacheWrite) {
        this(input, output, cacheRead, cacheWrite, Map.of(), null, null, null);
    }

    /**
     * {@return one of the {@link #units}, or 0 if the call used none}
     *
     * @param name the unit's name
     */
    public long unit(String name) {
        return units.getOrDefault(name, 0L);
    }
}
