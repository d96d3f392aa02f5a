/** The identity of one guarded call in the tool ledger and among the approvals. */

import { hostname } from "node:os";
import type { Calls, Params } from "../calls.js";
import { NotFound, StatehouseError } from "../errors.js";
import { heartbeat } from "../heartbeat.js";
import { encode, type Json } from "../json.js";
import { storeResult } from "../tool-results.js";
import { digest, isSame } from "./digest.js";
import { type Guard, GuardError, UNKNOWN } from "./guard.js";
import { errorText } from "./messages.js";
import type { Settings } from "./settings.js";
import { warn } from "./warn.js";

const ATTEMPTS_MAX = 1000;
const CLAIM_MS = 30_000;
const SETTLE_AFTER_MS = 30_000;
const KEEP_MS = 30 * 86_400_000;

/** Builds the requests for one guarded call, and reads its record. */
export class Effect {
  readonly key: string;
  readonly approvalId: string;
  readonly input: Readonly<Record<string, Json>>;
  readonly settleAfterMs: number;
  private readonly claimMs: number;
  private readonly calls: Calls;

  constructor(
    private readonly settings: Settings,
    private readonly guard: Guard,
    private readonly tool: string,
    private readonly args: Readonly<Record<string, Json>>,
    call: string,
  ) {
    this.calls = settings.journals.calls;
    this.claimMs = Math.ceil(guard.claimMs ?? CLAIM_MS);
    this.settleAfterMs = guard.settleAfterMs ?? SETTLE_AFTER_MS;
    this.approvalId = `${tool}@${call}`;
    const masked = settings.masked<Record<string, Json>>(args);
    // The digest binds the approval and the key to the real arguments.
    this.input = isSame(masked, args) ? masked : { ...masked, "@digest": digest(args) };
    this.key = guard.key === undefined ? this.approvalId : this.businessKey(guard.key(args));
  }

  private businessKey(given: unknown): string {
    if (!((typeof given === "string" && given !== "") || typeof given === "bigint" || Number.isSafeInteger(given))) {
      throw new GuardError(`the key of ${this.tool} is '${String(given)}'; it must be a non-empty string or an integer`);
    }
    const key = String(given);
    const shown = this.settings.masked<string>(key);
    return `${this.tool}/${shown}${shown === key ? "" : `#${digest(key)}`}`;
  }

  async needsApproval(): Promise<boolean> {
    const { approval = false } = this.guard;
    const answer: unknown = typeof approval === "function" ? await approval(this.args) : approval;
    if (typeof answer !== "boolean") {
      throw new GuardError(`the approval function of ${this.tool} returned ${String(answer)}; it must return a boolean`);
    }
    return answer;
  }

  /** Returns whether a claim would run the tool. Nobody is asked to approve a call that gets a stored result. */
  async isClaimable(): Promise<boolean> {
    try {
      return (await this.calls.query<{ status: string }>("tools.get", { key: this.key })).status === "failed";
    } catch (error) {
      if (error instanceof NotFound) {
        return true;
      }
      throw error;
    }
  }

  isSafe(error: unknown): boolean {
    return this.guard.safeErrors?.some((kind) => error instanceof kind) ?? false;
  }

  approvalRequest(session: string): Params {
    return { id: this.approvalId, action: this.tool, arguments: this.input, requester: this.settings.journals.agent, session };
  }

  claimRequest(isApproved: boolean): Params {
    return {
      key: this.key,
      tool: this.tool,
      input: this.input,
      holder: `${this.settings.journals.agent}@${hostname()}:${process.pid}`,
      ttl_ms: this.claimMs,
      keep_ms: Math.ceil(this.guard.keepMs ?? KEEP_MS),
      attempts_max: ATTEMPTS_MAX,
      replace_failed: true,
      approval: isApproved ? this.approvalId : undefined,
    };
  }

  /** Renews a claim until the returned function is called. */
  heartbeat(token: number): () => void {
    return heartbeat(this.calls, { key: this.key, token }, this.claimMs);
  }

  /** Returns the answer of the guard's `reconcile`. */
  async lookUp(): Promise<unknown> {
    try {
      return (await this.guard.reconcile?.(this.args)) ?? UNKNOWN;
    } catch (error) {
      warn(`reconcile failed for ${this.key}: ${this.settings.masked<string>(errorText(error))}`);
      return UNKNOWN;
    }
  }

  /** Returns the parameters that record a result. A large one is uploaded first. */
  async succeeded(content: unknown): Promise<Params> {
    try {
      return {
        outcome: "succeeded",
        output: await storeResult(this.calls, encode(this.settings.masked(content), "the result")),
      };
    } catch (error) {
      if (!(error instanceof StatehouseError)) {
        throw error;
      }
      return { outcome: "succeeded", output: `${this.tool} succeeded, but its result could not be stored: ${error.message}` };
    }
  }
}
