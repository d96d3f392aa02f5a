/** Helpers for plain values and maps. */

export type Members = Record<string | number, unknown>;

/** Returns whether a value is an object or an array. */
export function isObject(value: unknown): value is Members {
  return typeof value === "object" && value !== null;
}

/** Returns whether a value is an object, but no array. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return isObject(value) && !Array.isArray(value);
}

/** Returns whether a value is an object of no class. It may be of another realm, as under Jest. */
export function isPlain(value: unknown): boolean {
  const prototype: unknown = isObject(value) ? Object.getPrototypeOf(value) : undefined;
  return prototype === null || (isObject(prototype) && Object.hasOwn(prototype, "isPrototypeOf"));
}

/** Removes the oldest entry of a map that has exceeded its size. */
export function dropOldest(map: Map<string, unknown>, sizeMax: number): void {
  const [oldest] = map.keys();
  if (oldest !== undefined && map.size > sizeMax) {
    map.delete(oldest);
  }
}
