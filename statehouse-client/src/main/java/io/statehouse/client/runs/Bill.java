package io.statehouse.client.runs;

import io.statehouse.client.Json;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The usage of one model call, and how well it is known.
 *
 * @param usage the billed units
 * @param accuracy whether a price of these units is exact
 */
public record Bill(Usage usage, Accuracy accuracy) {
    /** How closely a usage matches what the provider bills, from best to worst. */
    public enum Accuracy {
        /** All units are known. */
        EXACT,
        /** A unit is assumed. The price is charged as an estimate. */
        APPROXIMATE,
        /** A unit is missing. At least the reservation is charged, as an estimate. */
        LOWER_BOUND
    }

    /**
     * {@return the bill in a raw response}
     *
     * @param response a response in a format of OpenAI, Anthropic, Gemini or Bedrock
     */
    public static Bill of(Json response) {
        return of(response.toMap(), (owner, name) -> owner instanceof Map<?, ?> map ? map.get(name) : null);
    }

    /**
     * {@return the bill in a response that consists of an SDK's objects}
     *
     * @param response a response in a format of OpenAI, Anthropic, Gemini or Bedrock
     * @param member returns an object's member, or null; each name is tried in snake case and in camel case
     */
    public static Bill of(Object response, BiFunction<Object, String, @Nullable Object> member) {
        return new ProviderUsage(member).bill(response);
    }
}
