/** Writes the events of one tool call. */

import type { Params } from "../calls.js";
import type { NewPause } from "../contract.js";
import type { Reads } from "./context.js";
import { isSame, toJson } from "./digest.js";
import { type Fields, type Lane, newEvent, type RunEvent } from "./events.js";
import type { Journal, WithRecord, Write } from "./journal.js";
import { errorText, type ToolResult, toolMessage } from "./messages.js";
import type { Settings } from "./settings.js";

/** Collects events until a commit can carry them, so that a call takes as few commits as possible. */
export class ToolEvents {
  /** The call's key, which is known once the journal has caught up. */
  key = "";
  /** The key in the tool ledger, if the call is guarded. */
  ledger: string | undefined;
  private readonly began = performance.now();
  readonly reads: Reads = new Map();
  private unsent: RunEvent[] = [];

  constructor(
    private readonly settings: Settings,
    private readonly journal: Journal,
    private readonly lane: Lane,
    private readonly call: { readonly id: string; readonly name: string },
  ) {}

  /** Adds an event to the next commit, unless it is already recorded. */
  stage(type: string, suffix: string, fields: Fields, cause?: string, metadata: Params = {}): void {
    const key = `${this.key}/${suffix}`;
    if (!this.journal.log.events.has(key) && !this.unsent.some(({ payload }) => payload.key === key)) {
      const about = { tool_name: this.call.name, ...metadata };
      this.unsent.push(
        newEvent(type, key, this.lane, { call_id: this.call.id, ...fields }, about, [cause, `${this.key}/called`]),
      );
    }
  }

  stageError(error: unknown): void {
    this.stage("error", `error/${this.journal.log.errors(this.key)}`, {
      error: this.settings.masked<string>(errorText(error)),
    });
  }

  /** Calls a method that must succeed, with the staged events. They stay staged if it records nothing. */
  async commit<T>(method: string, params: Params, more: Pick<Write, "pause" | "unpause">): Promise<WithRecord<T>> {
    const write = { events: this.unsent, call: { method, params }, ...more };
    const response = await this.journal.locked(() => this.journal.commit<T>(write));
    if (response.recorded) {
      this.unsent = [];
    }
    return response;
  }

  /** Records the staged events and the tool's reads, with `tools.finish` if its parameters are given. */
  async append(finish?: Params, more: Pick<Write, "pause" | "unpause"> = {}): Promise<void> {
    const { journal, unsent: events } = this;
    const last = events.at(-1);
    this.unsent = [];
    if (last !== undefined || finish !== undefined) {
      await journal.locked(async () => {
        const reads = last && (await journal.attachReads(last, this.reads));
        await journal.append({ events, reads, call: finish && { method: "tools.finish", params: finish }, ...more });
      });
    }
  }

  /** Records the call's result and returns it. */
  async done(result: ToolResult, finish?: Params): Promise<ToolResult> {
    const { masked } = this.settings;
    const original = [toJson(result.content), toJson(result.native)];
    const [content, native] = original.map((one) => masked(one));
    const fields = {
      message: toolMessage(this.call.id, content),
      status: result.status,
      masked: !isSame([content, native], original),
      ledger: this.ledger,
      native: native ?? undefined,
    };
    const duration = { duration_ms: Math.ceil(performance.now() - this.began) };
    this.stage("tool_result", "result", fields, this.journal.log.lastNested.get(this.key), duration);
    await this.append(finish, { unpause: this.ledger === undefined ? undefined : [this.key] });
    return result;
  }

  /** Returns the call's entry in the index of paused sessions. */
  pauseEntry(kind: NewPause["kind"], ref: string): NewPause {
    return { id: this.key, agent: this.lane.agent, kind, ref };
  }
}
