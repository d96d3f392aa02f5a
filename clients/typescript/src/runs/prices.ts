/** Token usage and its price. */

import type { Money } from "../sessions.js";
import { warn } from "./warn.js";

/** The tokens of one model call. `input` includes the cached tokens, and `output` includes the reasoning tokens. */
export interface Usage {
  readonly input: number;
  readonly output: number;
  readonly cacheRead?: number | undefined;
  readonly cacheWrite?: number | undefined;
  readonly reasoning?: number | undefined;
}

/** Returns the cost of a model call in USD, or undefined if it is unknown. */
export type Price = (model: string, usage: Usage) => Money | undefined | Promise<Money | undefined>;

interface PriceTables {
  calcPrice(usage: Readonly<Record<string, number>>, model: string): { total_price: number } | null;
}

const PACKAGE = "@pydantic/genai-prices";
/** The tables compute with binary fractions; this many decimals remove their rounding error. */
const DECIMALS = 12;

let tables: Promise<PriceTables | undefined> | undefined;
const unpriced = new Set<string>();

/** Returns the list price from the offline tables of the optional package `@pydantic/genai-prices`. This is the default price. */
export async function listPrice(model: string, usage: Usage): Promise<Money | undefined> {
  tables ??= import(PACKAGE).catch(() => warn(`costs are not recorded; install ${PACKAGE} or set the option price`));
  const tokens = {
    input_tokens: usage.input,
    output_tokens: usage.output,
    cache_read_tokens: usage.cacheRead ?? 0,
    cache_write_tokens: usage.cacheWrite ?? 0,
  };
  const price = (await tables)?.calcPrice(tokens, model);
  if (price === null && !unpriced.has(model)) {
    unpriced.add(model);
    warn(`no list price for the model '${model}', so its cost is not recorded; set the option price`);
  }
  return price ? Number(price.total_price.toFixed(DECIMALS)) : undefined;
}
