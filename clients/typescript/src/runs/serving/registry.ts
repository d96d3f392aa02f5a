/** The entry points that a recorder has declared. */

import { testTarget } from "../../test-target.js";
import type { Settings } from "../core/settings.js";
import type { EntryPoint } from "./served-attempt.js";

interface Declared {
  readonly entry: EntryPoint;
  readonly target: object;
  /** Identifies the test that has declared it. */
  readonly test: object | undefined;
}

/** The entry points of one recorder, each with the agent or the function that it invokes. */
export class Registry {
  private readonly entries = new Map<string | undefined, Declared>();

  constructor(private readonly settings: Settings) {}

  /** Throws `TypeError` if another target has the entry point's name. A test replaces those of others until it ends. */
  add(entry: EntryPoint, target: object): void {
    if (typeof entry.name !== "string" || entry.name === "") {
      throw new TypeError(`the name is '${entry.name}'; it must be a non-empty string`);
    }
    const [earlier, test] = [this.entries.get(entry.name), testTarget.cleanUps];
    if (earlier !== undefined && earlier.test !== test) {
      test?.push(() => this.entries.set(entry.name, earlier));
    } else if (earlier !== undefined && earlier.target !== target) {
      const fact = `${this.settings.agent} already has an entry point named '${entry.name}'`;
      throw new TypeError(`${fact}, so serve could not tell their runs apart; declare it once, or pass another name`);
    }
    this.entries.set(entry.name, { entry, target, test });
  }

  /** Returns the entry points that invoke a target, or else all. */
  of(target?: object): EntryPoint[] {
    return [...this.entries.values()].flatMap((one) => (one.target === (target ?? one.target) ? one.entry : []));
  }
}

/** Returns whether an entry point continues an agent's runs that began under a name. */
export function isEntry({ settings, name }: EntryPoint, agent: string, entry: string | undefined): boolean {
  return settings.agent === agent && name === entry;
}
