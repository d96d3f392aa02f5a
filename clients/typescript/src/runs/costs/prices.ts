/** The price of token usage. */

import type { Money } from "../../sessions.js";
import type { Usage } from "../common/usage.js";
import { warn } from "../common/warn.js";

/** Returns the cost of a model call in USD, or undefined to use the reported cost or the list price. */
export type Price = (model: string, usage: Usage) => Money | undefined | Promise<Money | undefined>;

interface PriceTables {
  calcPrice(
    usage: Readonly<Record<string, number | undefined>>,
    model: string,
    options: object,
  ): { total_price: number } | null;
}

const PACKAGE = "@pydantic/genai-prices";
/** The tables compute with binary fractions; this many decimals remove their rounding error. */
const DECIMALS = 12;

/** The providers for which frameworks have other names than the tables. */
const PROVIDERS = new Map([
  ["togetherai", "together"],
  ["azure_openai", "azure"],
  ["azure-openai", "azure"],
]);

let tables: Promise<PriceTables | undefined> | undefined;
const unpriced = new Set<string>();

/** Returns the list price from the offline tables of the optional package `@pydantic/genai-prices`. This is the default price. */
export async function listPrice(model: string, usage: Usage): Promise<Money | undefined> {
  tables ??= import(PACKAGE).catch(() => warn(`costs are not recorded; install ${PACKAGE} or set the option price`));
  const tokens = {
    // The tables require the overlap of two priced units, which providers omit if there is none.
    cache_audio_read_tokens: 0,
    cache_image_read_tokens: 0,
    ...usage.units,
    output_reasoning_tokens: Math.min(usage.reasoning ?? 0, usage.output),
    input_tokens: usage.input,
    output_tokens: usage.output,
    cache_read_tokens: usage.cacheRead ?? 0,
    cache_write_tokens: usage.cacheWrite ?? 0,
  };
  const [loaded, provider] = [await tables, usage.provider?.toLowerCase()];
  const priceContext = usage.serviceTier ? { service_tier: usage.serviceTier } : undefined;
  const at = (place: object, name = model) => loaded?.calcPrice(tokens, name, { ...place, priceContext });
  // Gateways name a model after its maker, as in `openai/gpt-5`.
  const [, maker, name] = /^([^/]+)\/(.+)$/.exec(model) ?? [];
  const price =
    (usage.providerUrl && at({ providerApiUrl: usage.providerUrl })) ||
    (provider && at({ providerId: PROVIDERS.get(provider) ?? provider })) ||
    (maker && at({ providerId: maker }, name)) ||
    at({});
  if (price === null && !unpriced.has(model)) {
    unpriced.add(model);
    warn(`no list price for the model '${model}'; set the option price`);
  }
  return price ? Number(price.total_price.toFixed(DECIMALS)) : undefined;
}
