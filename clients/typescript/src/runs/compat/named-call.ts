/** A tool call to which guards by name apply, with or without a key. */

import { digest, isSame, toJson } from "../common/digest.js";
import type { ToolResult } from "../common/messages.js";
import { currentRerun, refuseInRerun, refuseStray } from "../core/active-rerun.js";
import { enclosingTools, startingTools } from "../core/frames.js";
import { enclosingRuns } from "../core/scope.js";
import { isSameStore, type Settings } from "../core/settings.js";
import { ToolCall as CoreCall } from "../core/tool-call.js";
import type { Execution, ToolOutcome, ToolRequest, Verdict } from "../core/tool-request.js";
import type { RunEvent } from "../events/events.js";
import type { Arguments } from "../guards/arguments.js";
import type { Guard, Pause } from "../guards/guard.js";
import { JsonArguments, requireComparable } from "./arguments.js";
import { guardsOf } from "./guardians.js";
import { inferredRun } from "./inferred.js";
import { ambientGuards, combined, type EnclosingGuard, enclosingGuard, violation } from "./named-guards.js";
import { ReleasedCall, Reused } from "./released-call.js";
import { withSharedReconcile } from "./shared-reconcile.js";

/** Applies as one guard all those that its own and the enclosing recorders have for the tool's name. */
export class ToolCall extends CoreCall {
  /** The guards whose keys are claimed in addition, each inside the one before it. */
  private readonly further: readonly EnclosingGuard[];
  private masked = this.settings.masked;

  /** `first` is the function's or the recorder's own guard, or else that of an enclosing recorder. */
  constructor(
    settings: Settings,
    sessionId: string,
    request: ToolRequest,
    first: Guard | undefined = guardsOf(settings).get(request.name) ?? inheritedGuard(settings, request.name),
    others: readonly EnclosingGuard[] = ambientGuards(request.name),
  ) {
    const [guard, further] = first ? combined(first, settings, others) : [undefined, []];
    super(settings, sessionId, request, guard, inferredRun(settings, sessionId));
    this.further = further;
  }

  /** The text that the model got for the call's recorded result, which a layer above the binding may have replaced. */
  get seen(): string | undefined {
    const { log } = this.rerun ?? this.events.journal;
    const result = log.events.get(`${this.events.key}/result`);
    return result && log.resultAfter(result);
  }

  /** Requests the approval if the call needs one, and returns the pause while it is pending. */
  async pendingApproval(): Promise<Pause | undefined> {
    const check = async (): Promise<{ pause?: Pause | undefined }> => {
      const opened = this.guard && (await this.identify().then(() => this.open()));
      return { pause: opened instanceof ReleasedCall ? await opened.pendingApproval() : undefined };
    };
    const verdict = this.rerun ? this.rerun.tool(this.digest, this.planned(), true, true).recorded : await this.step(check);
    return verdict && "pause" in verdict && verdict.pause?.kind === "approval" ? verdict.pause : undefined;
  }

  /** Returns the arguments, or the reason why they are invalid. */
  private async validated(): Promise<Arguments | string> {
    const { request } = this;
    if (request.args !== undefined) {
      return request.args;
    }
    let validated: unknown;
    try {
      validated = request.validate ? await request.validate() : request.arguments;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
    const json = toJson(validated);
    if (typeof json !== "object" || json === null || Array.isArray(json)) {
      return "they must be a JSON object";
    }
    requireComparable(request.name, validated);
    return new JsonArguments(this.masked, request.name, toJson(request.arguments), validated);
  }

  /** The guard may gain a `reconcile`, now that the arguments are known. */
  protected override async guardedCall(guard: Guard, recorded: ToolResult | undefined): Promise<Verdict | ReleasedCall> {
    const [{ request, settings, events }, args] = [this, await this.validated()];
    if (typeof args === "string") {
      const content = `Not executed: invalid arguments: ${args}`;
      return { substitute: recorded ?? (await events.done({ content, status: "error" })) };
    }
    this.guard = withSharedReconcile(
      { name: request.name, guard, settings },
      this.further,
      args.real,
      events.run.ownership.info,
    );
    return new ReleasedCall(events, this.guard, args, recorded);
  }

  /** A pause is raised at once, and later calls still execute. */
  protected override siblings(): undefined {
    return undefined;
  }

  /** A tool that is guarded by name is refused only if the recording has the same call. */
  protected override refuseStray(): void {
    const { name, isFunction = false } = this.request;
    const isEqual = ({ type, payload }: RunEvent): boolean =>
      type === "tool_called" && payload.name === name && isSame(payload.arguments, this.shown);
    refuseStray(name, this.events.run.began, ({ log }) => isFunction || [...log.events.values()].some(isEqual));
  }

  /** Passes the further guards before it runs the tool. */
  protected override underGuard<T>(guarded: ReleasedCall, { execute, describe }: Execution<T>): Promise<ToolOutcome<T>> {
    const [next, ...rest] = this.further;
    if (next === undefined) {
      return guarded.run({ execute, describe });
    }
    const inner: Execution<T>["execute"] = async (checked) => {
      const { args } = guarded;
      // Another id keeps the call apart from the enclosing one.
      const id = digest([this.events.key, rest.length]);
      const request = {
        ...this.request,
        id,
        branch: id,
        arguments: args.real,
        args: undefined,
        validate: undefined,
        isFunction: true,
        isDirect: false,
      };
      const outcome = await new ToolCall(next.settings, next.sessionId, request, next.guard, rest).invoke(
        () => execute(checked),
        describe,
      );
      return "output" in outcome ? outcome.output : Promise.reject(new Reused(outcome.substitute));
    };
    return guarded.run({ execute: inner, describe });
  }

  /** Continues a call that version 0.2 planned, if masking inside strings has changed its digest since. */
  protected override onLog(): void {
    const { request, settings, events } = this;
    const shown = settings.maskedAsReleased(request.arguments);
    const released = digest([request.id, request.name, shown]);
    if (events.journal.log.plansOf(this.digest).length === 0 && events.journal.log.plansOf(released).length > 0) {
      [this.masked, this.shown, this.digest] = [settings.maskedAsReleased, shown, released];
    }
  }
}

/**
 * For bindings: returns the call through which a tool must run if no binding intercepted it, but an enclosing recorder
 * guards its name. `tool` identifies the implementation. Returns undefined if the tool may run directly.
 */
export function nestedToolCall(
  tool: object,
  request: Omit<ToolRequest, "id"> & { id?: string | undefined },
): ToolCall | undefined {
  const found = enclosingGuard(request.name, tool);
  if (found === undefined) {
    refuseInRerun(request.name);
    return undefined;
  }
  // No recorded response planned this call, so only its place tells it from an equal call of another run.
  const place = enclosingTools()[0]?.key ?? enclosingRuns()[0]?.id;
  const id = `${request.id || "direct"}@${digest(place).slice(0, 8)}`;
  return new ToolCall(found.settings, found.sessionId, { ...request, id }, found.guard);
}

function inheritedGuard(settings: Settings, name: string): Guard | undefined {
  if (currentRerun.getStore()?.guarded.has(name)) {
    return {};
  }
  // This call has a recorder even if no run encloses it, so a rerun must not refuse it as unrecorded.
  const isEnclosed = startingTools().length > 0 || enclosingRuns().length > 0 || ambientGuards(name).length > 0;
  const found = isEnclosed ? enclosingGuard(name, {}) : undefined;
  if (found !== undefined && !isSameStore(found.settings, settings)) {
    throw violation(`an enclosing agent guards ${name} in another namespace; give ${settings.journals.agent} a guard for it`);
  }
  return found?.guard;
}
