/** Masks and hashes the model, instructions, tools and settings of a request once, although every request repeats them. */

import { digest, toJson } from "../common/digest.js";
import { type Masker, maskFields } from "../common/masker.js";
import type { ModelRequest } from "../common/messages.js";
import { hasPlaceholder } from "../common/placeholders.js";
import type { Setup } from "../events/events.js";

const CACHED_MAX = 32;

/** A request without its messages, in masked form. It is shared among requests, and must not be changed. */
export interface MaskedSetup {
  readonly masked: Setup;
  readonly digest: string;
}

/** Each mask's latest setups, by their content, which the application may edit in place. */
const cached = new WeakMap<Masker, Map<string, MaskedSetup>>();

export function maskedSetup(request: ModelRequest, mask: Masker): MaskedSetup {
  const given = {
    model: request.model,
    system_instructions: request.instructions ?? null,
    tool_definitions: request.tools ?? [],
    settings: request.settings ?? {},
  };
  const text = textOf(given);
  const setups = cached.get(mask) ?? new Map<string, MaskedSetup>();
  const known = text === undefined ? undefined : setups.get(text);
  if (known !== undefined) {
    return known;
  }
  const masked = maskFields(mask, given);
  const setup = { masked, digest: digest(masked) };
  // A mask that has thrown may work next time.
  if (text !== undefined && !hasPlaceholder(masked)) {
    cached.set(mask, new Map([...setups, [text, setup] as const].slice(-CACHED_MAX)));
  }
  return setup;
}

/** Returns the text of the value that a mask would get, or undefined if it has a bigint. */
function textOf(given: object): string | undefined {
  try {
    return JSON.stringify(toJson(given));
  } catch {
    return undefined;
  }
}
