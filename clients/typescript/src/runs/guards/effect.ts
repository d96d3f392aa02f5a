/** The identity and the policy of one guarded call. */

import { hostname } from "node:os";
import type { BeginGuard } from "../../contract.js";
import { StatehouseError } from "../../errors.js";
import { heartbeat } from "../../heartbeat.js";
import { encode } from "../../json.js";
import { storeResult } from "../../tool-results.js";
import { digest, isSame, toJson } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import { errorText } from "../common/messages.js";
import { isPlaceholder } from "../common/placeholders.js";
import type { RunInfo } from "../common/run-info.js";
import { warn } from "../common/warn.js";
import type { Journals } from "../events/journals.js";
import { needsApproval } from "./approval.js";
import type { Arguments } from "./arguments.js";
import { type Guard, GuardError, UNKNOWN } from "./guard.js";
import { keyHash, keyOf } from "./keys.js";
import type { Finding } from "./outcomes.js";
import { callWatched } from "./reads.js";

const CLAIM_MS = 30_000;
export const SETTLE_AFTER_MS = 30_000;
export const KEEP_MS = 30 * 86_400_000;
export const APPROVAL_TTL_MS = 7 * 86_400_000;

const UNAVAILABLE = "Already executed, but the result is unavailable: ";

/** The options of a recorder that guarded calls need. */
export interface EffectSettings {
  readonly journals: Journals;
  readonly masked: Masker;
  /** Masks like version 0.2, for the identities that it has stored. */
  readonly maskedAsReleased: Masker;
  /** Set for a `Recorder`, which only warns where a refusal could break a released program. */
  isLenient?: boolean;
}

/** The members of `guard.begin` that do not identify the call. */
export type EffectRequest = Omit<BeginGuard, "session_id" | "run" | "agent" | "parent" | "step" | "call_id" | "id">;

/** The call as which `reconcile` runs. */
type Lookup = { readonly isInfoRead?: boolean };
type LookupOptions = { readonly args?: unknown; readonly before?: (() => void) | undefined };

/** Applies a guard's functions to one set of arguments. */
export class Effect {
  /** The masked text of the error that the last `reconcile` threw, if it threw one. */
  lookupError: string | undefined;
  /** The real business key, with the tool's name. */
  readonly businessKey: string | undefined;
  private readonly claimMs: number;
  private readonly keepMs: number;

  constructor(
    private readonly settings: EffectSettings,
    private readonly guard: Guard,
    private readonly tool: string,
    readonly args: Arguments,
    run: RunInfo,
  ) {
    this.claimMs = Math.ceil(guard.claimMs ?? CLAIM_MS);
    this.keepMs = Math.ceil(guard.keepMs ?? KEEP_MS);
    this.businessKey = keyOf(guard, tool, args.valuesFor(guard.key), run);
  }

  /** Returns the members of `guard.begin` that depend on the guard and the arguments. */
  async request(): Promise<EffectRequest> {
    const { guard, args, tool } = this;
    const approval = await needsApproval(guard, tool, args, this.settings.isLenient);
    return {
      tool,
      holder: `${this.settings.journals.agent}@${hostname()}:${process.pid}`,
      key: this.businessKey === undefined ? undefined : this.keyNames(this.businessKey),
      ...args.describe(approval),
      approval,
      approval_ttl_ms: Math.ceil(guard.approvalTtlMs ?? APPROVAL_TTL_MS),
      claim_ms: this.claimMs,
      keep_ms: this.keepMs,
      settle_after_ms: Math.ceil(guard.settleAfterMs ?? SETTLE_AFTER_MS),
      can_reconcile: guard.reconcile !== undefined,
      types: guard.reconcile && args.types,
    };
  }

  /** Returns the key that the tool passes to providers. It does not depend on the mask. */
  idempotencyKey(ledgerKey: string): string {
    const key = this.businessKey === undefined ? ledgerKey : `${this.tool}/${this.businessKey}`;
    return digest([this.settings.journals.calls.options.namespace, key, this.args.stable]);
  }

  /** Returns whether a stored result only explains why there is none. */
  isMissing(result: unknown): boolean {
    return typeof result === "string" && [UNAVAILABLE, this.unstored].some((start) => result.startsWith(start));
  }

  isSafe(error: unknown): boolean {
    // `Error` in the list is meant for the provider's errors. One of ours may follow an effect.
    const matches = (kind: unknown): boolean => !(error instanceof StatehouseError && (kind === Error || kind === Object));
    return this.guard.safeErrors?.some((kind) => error instanceof kind && matches(kind)) ?? false;
  }

  /** Renews a claim until the returned function is called. */
  heartbeat(key: string, token: number): () => void {
    return heartbeat(this.settings.journals.calls, { key, token }, this.claimMs);
  }

  /** Returns the answer of the guard's `reconcile`. An error of `before` counts as one of the lookup. */
  async lookUp(
    key: string,
    call: Lookup | undefined,
    { args = this.args.values(), before }: LookupOptions = {},
  ): Promise<Finding<unknown>> {
    this.lookupError = undefined;
    try {
      if (this.guard.reconcile) {
        before?.();
      }
      const answer: unknown = this.guard.reconcile ? await this.ask(this.guard.reconcile, call, args) : UNKNOWN;
      const found = this.args.finding(answer);
      if (found === undefined) {
        // Any longer answer may contain personal data.
        const isShort = answer == null || answer === false || (Array.isArray(answer) && answer.length === 0);
        const shown = isShort ? JSON.stringify(answer) : `a value of type ${typeof answer}`;
        warn(`reconcile returned ${shown} for ${key}; return Done(result), NOT_DONE or UNKNOWN`);
      }
      return found ?? UNKNOWN;
    } catch (error) {
      this.lookupError = this.settings.masked<string>(errorText(error));
      warn(`reconcile failed for ${key}: ${this.lookupError}`);
      return UNKNOWN;
    }
  }

  /** Returns the parameters that record a result. A large one is uploaded first. */
  async succeeded(content: unknown): Promise<{ outcome: "succeeded"; output: unknown; is_masked?: true | undefined }> {
    const { journals, masked } = this.settings;
    const shown = masked(content);
    try {
      return {
        outcome: "succeeded",
        output: await storeResult(journals.calls, encode(shown, "the result"), this.keepMs),
        is_masked: isSame(shown, toJson(content)) ? undefined : true,
      };
    } catch (error) {
      if (!(error instanceof StatehouseError)) {
        throw error;
      }
      return { outcome: "succeeded", output: this.unstored + error.message };
    }
  }

  /** Throws `GuardError` instead of returning a finding that cannot be about this call. */
  private async ask(reconcile: (args: unknown) => unknown, call: Lookup | undefined, args: unknown): Promise<unknown> {
    if (this.settings.isLenient) {
      return reconcile(args);
    }
    // The members themselves go to the provider's SDK, so they get no proxy.
    const names = Object.fromEntries(Object.keys(Object(args)).map((name) => [name, null]));
    const { answer, isBlind } = await callWatched(reconcile, () => args, names);
    if (isBlind && answer !== UNKNOWN && !call?.isInfoRead) {
      const remedy = "take them by name, as in ({ invoice }) => find(invoice), or remove its parameter";
      throw new GuardError(`reconcile gets all arguments of ${this.tool} as one object, but has read none of them; ${remedy}`);
    }
    return answer;
  }

  private get unstored(): string {
    return `${this.tool} succeeded, but its result could not be stored: `;
  }

  private keyNames(key: string): { name: string; sha256: string } {
    const shown = this.settings.maskedAsReleased<string>(key);
    if (isPlaceholder(shown) && shown !== key) {
      throw new GuardError(`the mask failed on the key of ${this.tool}; it must accept any JSON value`);
    }
    return {
      name: `${this.tool}/${shown}${shown === key ? "" : `#${digest(key)}`}`,
      sha256: keyHash(this.tool, key),
    };
  }
}
