/** Stand-ins for values that cannot be recorded. */

import { warn } from "./warn.js";

const PREFIX = "[not recorded: ";
const WARNING_INTERVAL_MS = 60_000;
/** Version 0.2 wrote this for a reference to an enclosing object. */
export const CIRCULAR = "[circular]";

const warnedAt = new Map<string, number>();

/** Returns a placeholder, and logs its reason, which must be a constant: an exception's text may hold a secret. */
export function placeholder(reason: string): string {
  if (performance.now() - (warnedAt.get(reason) ?? Number.NEGATIVE_INFINITY) > WARNING_INTERVAL_MS) {
    warnedAt.set(reason, performance.now());
    warn(`a value is not recorded: ${reason}`);
  }
  return `${PREFIX}${reason}]`;
}

/** For bindings: returns the result of a conversion, or `wrap` of a placeholder if it throws. */
export function orPlaceholder<T>(convert: () => T, wrap: (text: string) => T): T {
  try {
    return convert();
  } catch {
    return wrap(placeholder("it cannot be converted to JSON"));
  }
}

export function isPlaceholder(value: unknown): value is string {
  return typeof value === "string" && value.startsWith(PREFIX);
}

/** Returns whether a JSON value has lost a part. */
export function hasPlaceholder(value: unknown): boolean {
  return typeof value === "object" && value !== null
    ? Object.values(value).some(hasPlaceholder)
    : isPlaceholder(value) || value === CIRCULAR;
}
