/** One thread as of one commit. Keys that were fetched ahead or cached cost no request. */

import type { Entry, Statehouse } from "statehouse-client";
import type { Reference } from "./heads.js";
import { asOf, collect } from "./paging.js";

export type Keyed<T> = Pick<Entry<T>, "key" | "value">;

export class Snapshot {
  /** Undefined for a key that is known to have no value. */
  private readonly values = new Map<string, unknown>();
  /** The prefixes whose keys are all in `values`. */
  private readonly prefixes: string[] = [];

  constructor(
    readonly db: Statehouse,
    readonly agent: string,
    readonly at: number,
  ) {}

  /** Adds entries of this snapshot. They must include all existing keys that the references in `complete` match. */
  add(entries: Iterable<Keyed<unknown>>, complete: readonly Reference[] = []): void {
    for (const reference of complete) {
      if (typeof reference === "string") {
        this.prefixes.push(reference);
      } else if (!this.values.has(reference[0])) {
        this.values.set(reference[0], undefined);
      }
    }
    for (const { key, value } of entries) {
      this.values.set(key, value);
    }
  }

  /** Returns whether a key can be read without a request. */
  knows(key: string): boolean {
    return this.values.has(key) || this.covers(key);
  }

  /** Returns whether a key with this prefix has been added. */
  hasAny(prefix: string): boolean {
    return [...this.values.keys()].some((key) => key.startsWith(prefix));
  }

  /** Returns the values of the keys, with undefined for each that has none. */
  async get<T>(keys: readonly string[]): Promise<(T | undefined)[]> {
    const unknown = new Set(keys.filter((key) => !this.knows(key)));
    if (unknown.size > 0) {
      this.add(await this.db.getMany(this.agent, unknown, asOf(this.at)));
    }
    return keys.map((key) => this.values.get(key) as T | undefined);
  }

  /** Returns the entries with a prefix, in no particular order. */
  async scan<T>(prefix: string): Promise<Keyed<T>[]> {
    if (!this.covers(prefix)) {
      return collect(this.db.scan<T>(this.agent, prefix, asOf(this.at)));
    }
    const found = [...this.values].filter(([key, value]) => value !== undefined && key.startsWith(prefix));
    return found.map(([key, value]) => ({ key, value: value as T }));
  }

  private covers(key: string): boolean {
    return this.prefixes.some((prefix) => key.startsWith(prefix));
  }
}
