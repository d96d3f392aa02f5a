/** The price of token usage. */

import type { Money } from "../../sessions.js";
import type { Usage } from "../common/usage.js";
import { warn, warnOnce } from "../common/warn.js";
import { loadPriceTables } from "./price-tables.js";

/** Returns the cost of a model call in USD, or undefined to use the reported cost or the list price. */
export type Price = (model: string, usage: Usage) => Money | undefined | Promise<Money | undefined>;

interface PriceTables {
  calcPrice(
    usage: Readonly<Record<string, number | undefined>>,
    model: string,
    options: object,
  ): { total_price: number } | null;
}

/** The tables compute with binary fractions; this many decimals remove their rounding error. */
const DECIMALS = 12;

/** The providers for which frameworks have other names than the tables. */
const PROVIDERS = new Map([
  ["togetherai", "together"],
  ["azure_openai", "azure"],
  ["azure-openai", "azure"],
]);

let tables: Promise<PriceTables | undefined> | undefined;

/** Returns the list price from the offline tables of the optional package `@pydantic/genai-prices`. This is the default price. */
export async function listPrice(model: string, usage: Usage): Promise<Money | undefined> {
  tables ??= loadTables();
  const tokens = {
    ...cachedMedia(usage),
    ...usage.units,
    output_reasoning_tokens: Math.min(usage.reasoning ?? 0, usage.output),
    input_tokens: usage.input,
    output_tokens: usage.output,
    cache_read_tokens: usage.cacheRead ?? 0,
    cache_write_tokens: usage.cacheWrite ?? 0,
  };
  const [loaded, provider] = [await tables, usage.provider?.toLowerCase()];
  const { serviceTier, speed } = usage;
  const priceContext = { ...(serviceTier && { service_tier: serviceTier }), ...(speed && { speed }) };
  const at = (place: object, name = model) => loaded?.calcPrice(tokens, name, { ...place, priceContext });
  // Gateways name a model after its maker, as in `openai/gpt-5`.
  const [, maker, name] = /^([^/]+)\/(.+)$/.exec(model) ?? [];
  const price =
    (usage.providerUrl && at({ providerApiUrl: usage.providerUrl })) ||
    (provider && at({ providerId: PROVIDERS.get(provider) ?? provider })) ||
    (maker && at({ providerId: maker }, name)) ||
    at({});
  const cost = price ? Number(price.total_price.toFixed(DECIMALS)) : undefined;
  // Tables without rates for fast mode return the standard price.
  const lacksRates = speed === "fast" && cost && cost === (await listPrice(model, { ...usage, speed: undefined }));
  if (price === null || lacksRates) {
    warnOnce(`no list price for the model '${model}'${lacksRates ? " in fast mode" : ""}; set the option price`);
  }
  return lacksRates ? undefined : cost;
}

async function loadTables(): Promise<PriceTables | undefined> {
  const loaded = await loadPriceTables();
  if (loaded === undefined) {
    warn("costs are not recorded; install @pydantic/genai-prices or set the option price");
  }
  return loaded as PriceTables | undefined;
}

/** The tables require the overlap of cached and media tokens. If none is reported, text is cached first. */
function cachedMedia({ input, cacheRead = 0, units = {} }: Usage): Record<string, number> {
  const media = ["image", "video", "audio"].map(
    (kind) => [`cache_${kind}_read_tokens`, units[`input_${kind}_tokens`] ?? 0] as const,
  );
  const overlaps: Record<string, number> = {};
  let rest = media.reduce((sum, [, count]) => sum + count, cacheRead - input);
  for (const [unit, count] of media) {
    overlaps[unit] = units[unit] ?? Math.min(Math.max(rest, 0), count);
    rest -= overlaps[unit];
  }
  return overlaps;
}
