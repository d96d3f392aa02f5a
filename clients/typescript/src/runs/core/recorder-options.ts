/** The options of a recorder, and their validation. */

import { callsOf, type Statehouse } from "../../client.js";
import { requireKnownOptions } from "../../options.js";
import { exact, type Money } from "../../sessions.js";
import { masker } from "../common/masker.js";
import { type Mask, maskSecrets } from "../common/masking.js";
import { checkLabels } from "../common/run-info.js";
import type { Price } from "../costs/prices.js";
import { Journals } from "../events/journals.js";
import { currentRerun } from "./active-rerun.js";
import { OwnedRuns } from "./owned-runs.js";
import type { Settings } from "./settings.js";

const LEASE_MS = 15_000;
const OPTIONS = ["reserve", "reserveTokens", "labels", "price", "mask", "onError", "leaseMs", "onMessage", "version"];

/** Options of a recorder. */
export interface BaseOptions {
  /**
   * The amount in USD that each model call reserves from the budgets. If neither this nor `reserveTokens` is set,
   * budgets do not apply.
   */
  reserve?: Money | undefined;
  /** The number of tokens that each model call reserves. Required if a budget limits tokens. */
  reserveTokens?: number | undefined;
  /** Labels for every run and for new sessions. Each also selects the budget `label:NAME=VALUE`. */
  labels?: Readonly<Record<string, string>> | undefined;
  /** Takes precedence over a cost that the provider reports, and over `listPrice`. */
  price?: Price | undefined;
  /** Default: `maskSecrets`. */
  mask?: Mask | undefined;
  /** With "warn", the default, a run continues if its events cannot be stored. Guards and budgets always throw. */
  onError?: "warn" | "throw" | undefined;
  /** How long after its last heartbeat a worker's runs can be taken over. Default: 15,000. */
  leaseMs?: number | undefined;
  /**
   * The treatment of a message during an unfinished run. "queue" waits for that run, "interrupt" stops it, and "refuse" throws
   * `RunPaused` or `SessionBusy`. "supersede", the default, ends a paused run; an entry point's message also waits for a
   * running one.
   */
  onMessage?: "supersede" | "refuse" | "queue" | "interrupt" | undefined;
  /** The application's release, which is stored with each run. */
  version?: string | undefined;
}

/**
 * Applies the defaults. `connect` is called at each use, and never before the first. Throws `TypeError` for an invalid option;
 * its message also lists `others`, which the caller has taken.
 */
export function settingsOf(
  connect: () => Statehouse,
  agent: string,
  options: BaseOptions,
  others: readonly string[],
): Settings {
  const {
    reserve,
    reserveTokens,
    labels = {},
    price,
    mask = maskSecrets,
    onError = "warn",
    leaseMs = LEASE_MS,
    onMessage = "supersede",
    version,
  } = options;
  requireKnownOptions(options, [...others, ...OPTIONS]);
  if (typeof agent !== "string" || agent === "") {
    throw new TypeError(`agent is '${agent}'; it must be a non-empty name`);
  }
  if (onError !== "warn" && onError !== "throw") {
    throw new TypeError(`onError is '${onError}'; it must be 'warn' or 'throw'`);
  }
  if (reserve !== undefined && !(Number(reserve) > 0)) {
    throw new TypeError(`reserve is '${reserve}'; it must be a positive amount of USD, such as '0.05'`);
  }
  if (reserveTokens !== undefined && !(Number.isSafeInteger(reserveTokens) && reserveTokens > 0)) {
    throw new TypeError(`reserveTokens is '${reserveTokens}'; it must be a positive integer`);
  }
  if (!(Number.isFinite(leaseMs) && leaseMs > 0)) {
    throw new TypeError(`leaseMs is '${leaseMs}'; it must be a positive number`);
  }
  if (!["supersede", "queue", "refuse", "interrupt"].includes(onMessage)) {
    throw new TypeError(`onMessage is '${onMessage}'; it must be 'supersede', 'queue', 'refuse' or 'interrupt'`);
  }
  if (version !== undefined && typeof version !== "string") {
    throw new TypeError(`version is '${version}'; it must be a string`);
  }
  checkLabels(labels);
  const [masked, maskedAsReleased] = [masker(mask), masker(mask, false)];
  const ownLabels = { ...labels };
  let current: Pick<Settings, "journals" | "ownedRuns"> | undefined;
  const connected = (calls = callsOf(connect())): NonNullable<typeof current> => {
    if (current?.journals.calls !== calls) {
      current = { journals: new Journals(calls, agent, ownLabels, onError === "throw"), ownedRuns: new OwnedRuns(calls) };
    }
    return current;
  };
  return {
    agent,
    get client() {
      return connect();
    },
    get journals() {
      return connected().journals;
    },
    get ownedRuns() {
      return connected().ownedRuns;
    },
    withheld: new Set(),
    hasGuards: false,
    reserve: (reserve ?? reserveTokens) === undefined ? undefined : { money: exact(reserve), tokens: reserveTokens },
    price,
    leaseMs: Math.ceil(leaseMs),
    onMessage,
    version,
    masked: (value) => (currentRerun.getStore()?.isReleasedFormat ? maskedAsReleased : masked)(value),
    maskedAsReleased,
  };
}
