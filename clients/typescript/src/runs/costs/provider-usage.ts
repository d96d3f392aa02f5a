/** Reads the billed units that frameworks leave in a provider's own usage object. */

import type { Usage } from "../common/usage.js";

/** By unit, its paths at OpenAI, Anthropic, Google and Bedrock. In a list, a name selects a modality or a time to live. */
const UNITS: Readonly<Record<string, readonly string[]>> = {
  input_audio_tokens: [
    "prompt_tokens_details.audio_tokens",
    "input_tokens_details.audio_tokens",
    "promptTokensDetails.AUDIO.tokenCount",
  ],
  input_image_tokens: [
    "prompt_tokens_details.image_tokens",
    "input_tokens_details.image_tokens",
    "promptTokensDetails.IMAGE.tokenCount",
  ],
  input_video_tokens: ["prompt_tokens_details.video_tokens", "promptTokensDetails.VIDEO.tokenCount"],
  output_audio_tokens: [
    "completion_tokens_details.audio_tokens",
    "output_tokens_details.audio_tokens",
    "candidatesTokensDetails.AUDIO.tokenCount",
  ],
  output_image_tokens: [
    "completion_tokens_details.image_tokens",
    "output_tokens_details.image_tokens",
    "candidatesTokensDetails.IMAGE.tokenCount",
  ],
  output_citation_tokens: ["citation_tokens"],
  cache_audio_read_tokens: ["cacheTokensDetails.AUDIO.tokenCount"],
  cache_image_read_tokens: ["cacheTokensDetails.IMAGE.tokenCount"],
  cache_write_1h_tokens: ["cache_creation.ephemeral_1h_input_tokens", "cacheDetails.1h.inputTokens"],
  web_searches: ["server_tool_use.web_search_requests", "num_search_queries"],
};

/** For bindings: adds the units, the service tier and the cost in a provider's usage object to a framework's counts. */
export function withProviderUsage(usage: Usage, raw: unknown): Usage {
  const found = Object.entries(UNITS).map(([unit, paths]) => [unit, paths.map((path) => at(raw, path)).find(Boolean)]);
  const units = [...Object.entries(usage.units ?? {}), ...found].filter(([, count]) => typeof count === "number" && count > 0);
  const cost = [at(raw, "cost"), at(raw, "cost.total_cost")].find((one) => typeof one === "number");
  // With the customer's own key, OpenRouter's cost is only its fee.
  const upstream = (at(raw, "is_byok") && Number(at(raw, "cost_details.upstream_inference_cost"))) || 0;
  return {
    ...usage,
    units: Object.fromEntries(units),
    serviceTier: [at(raw, "service_tier"), usage.serviceTier].find((tier) => typeof tier === "string"),
    reportedCost: usage.reportedCost ?? (cost === undefined ? undefined : cost + Number(upstream)),
  };
}

function at(value: unknown, path: string): unknown {
  const member = (inner: unknown, name: string): unknown =>
    Array.isArray(inner) ? inner.find((item) => (item?.modality ?? item?.ttl) === name) : Object(inner)[name];
  return path.split(".").reduce(member, value);
}
