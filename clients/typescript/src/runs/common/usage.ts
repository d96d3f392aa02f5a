/** The billed units of a model call. */

import type { Money } from "../../sessions.js";

/** The tokens of one model call. `input` includes the cached tokens, and `output` includes the reasoning tokens. */
export interface Usage {
  readonly input: number;
  readonly output: number;
  readonly cacheRead?: number | undefined;
  readonly cacheWrite?: number | undefined;
  readonly reasoning?: number | undefined;
  /** Further counts under the names of genai-prices, such as `input_audio_tokens` or `web_searches`. */
  readonly units?: Readonly<Record<string, number | undefined>> | undefined;
  /** The framework's name for the provider, such as `openai` or `amazon-bedrock`. */
  readonly provider?: string | undefined;
  /** The base URL of the provider's API. */
  readonly providerUrl?: string | undefined;
  readonly serviceTier?: string | undefined;
  /** `fast` for Anthropic's fast mode. */
  readonly speed?: string | undefined;
  /** Set if a billed unit is unknown. The cost is then an estimate; for a lower bound, at least the reservation. */
  readonly estimate?: "approximate" | "lower_bound" | undefined;
  /** The cost in USD, if the provider or the framework reports it. */
  readonly reportedCost?: Money | undefined;
}
