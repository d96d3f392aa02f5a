/** A function whose every call passes its guard: in a tool, in a run, or in a run of its own. */

import { StatehouseError } from "../../errors.js";
import { newId } from "../../ids.js";
import { digest } from "../common/digest.js";
import { checkLabels, type RunInfo } from "../common/run-info.js";
import { isRecord, type Members } from "../common/values.js";
import { warnOnce } from "../common/warn.js";
import { isRerun, RERUN_ID_PREFIX, refuseStray } from "../core/active-rerun.js";
import { storable } from "../core/declaration.js";
import { CALL_SESSION_PREFIX, detachedPauses } from "../core/detached.js";
import { enclosingTools } from "../core/frames.js";
import { HandOver, joinedStep, noteWrapper } from "../core/hand-over.js";
import { listRuns } from "../core/listing.js";
import { NeedsAcquisition, Run } from "../core/run.js";
import { activeScope, ambientSession, interrupt, outsideRuns, RunScope, servedRun } from "../core/scope.js";
import type { Settings } from "../core/settings.js";
import type { ToolRequest } from "../core/tool-request.js";
import type { CheckedArguments } from "../guards/arguments.js";
import { APPROVAL_TTL_MS, KEEP_MS } from "../guards/effect.js";
import { checkGuard, type Guard, GuardError, isNoResult, isPause, NotStarted, RunPaused } from "../guards/guard.js";
import { keyOf, oncePerRun } from "../guards/keys.js";
import { checkFunction, type Resumed } from "./entry-function.js";
import { Pending, type PendingOptions } from "./pending.js";
import type { Labels, Signature, Snapshot, Target } from "./signature.js";
import { openTransaction } from "./transactions.js";

interface Call {
  readonly snapshot: Snapshot;
  readonly rest: readonly unknown[];
  /** Throws if the function has left a handle in a database transaction. */
  readonly requireCommitted: () => void;
  /** The labels that the guard adds to those of the caller's run. */
  readonly labels?: Labels | undefined;
  readonly onStart?: (() => void) | undefined;
}

const FIRST_RUN = "1";
const FIELDS = ["name", "labels", "executeApproved", "pending", "waitMs", "dashboard", "external"];

export const NAME_REMEDY = "set the option name, since a bundler may change that of the function";

/** The guard of a function. */
export interface FunctionGuard<Arguments> extends Guard<Arguments> {
  /** Returns the business key, as in `Guard`, or is `oncePerRun`. */
  readonly key: NonNullable<Guard<Arguments>["key"]>;
  /** The tool's name in keys, approvals and holds. Under another name, a used key would run again. */
  readonly name: string;
  /** The labels of a call, or a function that returns them. They add to those of its run. */
  readonly labels?: Labels | ((args: Arguments) => Labels) | undefined;
  /** Whether `serve` executes an approved call that was made outside a run. The function then gets only its first argument. */
  readonly executeApproved?: boolean | undefined;
  /** Allows a handle's open database transaction, because the function only reads through it. */
  readonly external?: boolean | undefined;
}

/** Carries out the calls of one function. */
export class GuardedFunction {
  readonly name: string;
  /** The entry point of its calls outside runs. A worker executes only those whose caller allowed it. */
  readonly entry: string;
  readonly guard: Guard;
  private readonly pending: Pending | undefined;

  constructor(
    readonly settings: Settings,
    private readonly options: FunctionGuard<unknown> & PendingOptions & { readonly pending?: "result" },
    private readonly target: Target,
    private readonly signature: Signature,
    /** The names of the options that the caller has taken. */
    taken: readonly string[] = [],
  ) {
    const { name, labels = {}, executeApproved, pending, waitMs, dashboard, external: _, ...guard } = options;
    checkFunction(name, target, NAME_REMEDY);
    checkGuard(name, guard, [...FIELDS, ...signature.fields, ...taken]);
    checkLabels(typeof labels === "function" ? {} : labels);
    if (guard.key === undefined) {
      throw new GuardError(`the guard for ${name} has no key; it must be a function of the arguments, or oncePerRun`);
    }
    if (pending !== undefined && pending !== "result") {
      throw new GuardError(`pending in the guard for ${name} is '${pending}'; it must be 'result' or undefined`);
    }
    this.pending = pending && new Pending(settings, { waitMs, dashboard }, executeApproved);
    [this.name, this.guard, this.entry] = [name, guard, `${executeApproved ? "execute" : "call"}:${name}`];
  }

  /** Whether `serve` executes its approved calls. */
  get isServed(): boolean {
    return Boolean(this.options.executeApproved);
  }

  /** Returns the function that the application calls. */
  wrapper(): (args: unknown, ...rest: unknown[]) => Promise<unknown> {
    const guarded = this;
    function call(this: unknown, args: unknown, ...rest: unknown[]): Promise<unknown> {
      return guarded.announced((onStart) => guarded.call(this, args, rest, onStart));
    }
    noteWrapper(call, guarded);
    return Object.defineProperty(call, "name", { value: guarded.name });
  }

  /** Tells the run's binding of a call, so that a node that does not await it is interrupted all the same. */
  private announced(call: (onStart?: () => void) => Promise<unknown>): Promise<unknown> {
    const onCall = this.settings.isLenient ? undefined : activeScope()?.options.onCall;
    if (onCall === undefined) {
      return call();
    }
    let decide: (() => void) | undefined;
    onCall(
      new Promise((resolve) => {
        decide = resolve;
      }),
    );
    const result: Promise<unknown> = call(decide)
      .finally(decide)
      .catch((error: unknown) => {
        if (isPause(error) && !(error instanceof RunPaused)) {
          // The run reports the framework's interrupt. As an unhandled rejection, it would end the process.
          result.catch(() => undefined);
        }
        throw error;
      });
    return result;
  }

  private async call(receiver: unknown, args: unknown, rest: readonly unknown[], onStart?: () => void): Promise<unknown> {
    const call = { ...this.checked(receiver, args, rest), onStart };
    const planned = HandOver.take(this);
    if (planned !== undefined) {
      return planned.watch(() => this.attempt(planned.sessionId, this.labeled(call), planned.request));
    }
    const session = ambientSession(this.settings) ?? (isRerun() ? RERUN_ID_PREFIX : undefined);
    const { pending } = this;
    const joined = this.settings.isLenient || isRerun() ? undefined : joinedStep(this, args);
    if (pending && session === undefined) {
      return pending.call(
        () => this.callAlone(call),
        (pause) => pending.text(pause),
      );
    }
    try {
      return await (session === undefined
        ? this.callAlone(call)
        : joined
          ? this.attempt(session, this.labeled(call), joined)
          : this.invoke(session, this.labeled(call)));
    } catch (error) {
      if (error instanceof RunPaused && session === undefined) {
        detachedPauses.set(error.pause, this.settings);
      } else if (error instanceof RunPaused && error.pause.tool !== "" && enclosingTools().length === 0) {
        interrupt(error.pause);
      }
      throw error;
    }
  }

  /** Returns the function that attempts a call in a run of its own. The labels in `caller` override the guard's. */
  callAs(caller: Labels, args: unknown, rest: readonly unknown[]): () => Promise<unknown> {
    const call = this.checked(undefined, args, rest);
    return () => outsideRuns(() => this.callAlone(call, caller));
  }

  /** Executes a call that nobody has repeated. */
  resume({ run, settings }: Resumed<unknown>): Promise<unknown> {
    const served = servedRun.getStore();
    const invoke = (): Promise<unknown> =>
      this.invoke(run.sessionId, this.checked(undefined, this.signature.restored(settings()), []));
    return new RunScope({ session: run.sessionId }).run(() => endOnRefusal(invoke, () => served?.end({})));
  }

  private checked(receiver: unknown, args: unknown, rest: readonly unknown[]): Call {
    const snapshot = isRecord(args) ? this.signature.snapshot(this.settings.masked, receiver, args) : undefined;
    // Frameworks pass their own objects after the arguments. Any other value there would escape the key and the approval.
    if (
      !(snapshot && isRecord(snapshot.json)) ||
      rest.some((one) => !(one === undefined || typeof one === "function" || isRecord(one)))
    ) {
      throw new GuardError(`${this.name} is guarded; pass all its arguments in one object, such as { invoice, amount }`);
    }
    const find = (): string | undefined =>
      this.options.external ? undefined : openTransaction(args as Members, rest, receiver);
    const open = find();
    this.requireCommitted(open, "before");
    return { snapshot, rest, requireCommitted: () => this.requireCommitted(open === undefined ? find() : undefined, "after") };
  }

  /** Throws if `handle` names one in a transaction. After the function has run, that leaves the outcome unknown. */
  private requireCommitted(handle: string | undefined, when: "before" | "after"): void {
    if (handle === undefined) {
      return;
    }
    const remedy =
      when === "before" ? "pass a handle without a transaction and begin one in the function" : "end it in the function";
    const doubt =
      `${handle} is in a transaction ${when} the call of ${this.name}, so a rollback could undo the effect but keep its ` +
      `result; ${remedy}, or set external if it only reads`;
    if (!this.settings.isLenient) {
      throw when === "before" ? new GuardError(doubt) : new StatehouseError(doubt);
    }
    warnOnce(doubt);
  }

  private labeled(call: Call): Call {
    const { labels: given } = this.options;
    const labels = typeof given === "function" ? call.snapshot.labels(given) : given;
    checkLabels(labels ?? {});
    return { ...call, labels };
  }

  /** A claim covers one effect. So under an enclosing one, a retry gets the outcome of the first call, unless that had none. */
  private invoke(session: string, call: Call): Promise<unknown> {
    const [[outer], id] = [enclosingTools(), digest(call.snapshot.json)];
    if (outer?.name !== this.name || !outer.isGuarded || outer.isOver) {
      return this.attempt(session, call);
    }
    let sharer = outer.sharers.find((one) => one.origin === this && one.id === id);
    if (sharer === undefined) {
      sharer = { origin: this, id, token: newId() };
      outer.sharers.push(sharer);
    }
    sharer.result ??= this.attempt(session, call, { token: sharer.token }).catch((error: unknown) => {
      if (outer.sharedEffects === 0) {
        sharer.result = undefined;
      }
      throw error;
    });
    return sharer.result;
  }

  private async attempt(session: string, call: Call, more: Partial<ToolRequest> = {}): Promise<unknown> {
    const { snapshot, rest, labels, requireCommitted } = call;
    const [{ name }, { json }] = [this, snapshot];
    const id = digest(json);
    // In a track of its own, its pause stays open even if the caller goes on to call a model.
    const own = { id, branch: id, name, arguments: json, args: snapshot, labels, isFunction: true, origin: this };
    const request = { ...own, beforeLookup: requireCommitted, ...more };
    const execute = async (checked?: CheckedArguments): Promise<unknown> => {
      call.onStart?.();
      const result = await snapshot.call(this.target, rest, checked);
      if (Object.prototype.toString.call(result).endsWith("Generator]")) {
        throw new NotStarted(`${this.name} returned a generator, whose body has not run; return an array`);
      }
      requireCommitted();
      return result;
    };
    const outcome = await this.signature.start(this.settings, session, request, this.guard).invoke(execute, (content) => ({
      content,
      status: "ok",
    }));
    return "output" in outcome ? outcome.output : outcome.substitute.content;
  }

  private async callAlone(call: Call, caller: Labels = {}): Promise<unknown> {
    const { snapshot } = call;
    const { settings, name, entry, guard } = this;
    if (guard.key === oncePerRun) {
      throw new GuardError(
        `${name} runs once per run, but was called outside one; call it from an entry function, or give it a key`,
      );
    }
    refuseStray(name, performance.now());
    const { labels: given = {}, executeApproved } = this.options;
    const own = typeof given === "function" ? given(snapshot.values()) : given;
    checkLabels(own);
    const labels = { ...own, ...caller };
    const run: RunInfo = new Run(settings, "", { runId: "", labels, isResuming: false }).ownership.info;
    const key = keyOf(guard, name, snapshot.valuesFor(guard.key), run) ?? "";
    // Equal calls get the same session, in every client.
    const session = `${CALL_SESSION_PREFIX}${name}/${digest([run.agent, run.labels, entry, key, snapshot.given])}`;
    const stored = executeApproved ? snapshot.settings() : {};
    const [lost] = storable(stored, settings.masked).lost;
    if (lost !== undefined) {
      const remedy = "pass a value that is JSON and that the mask leaves, or remove executeApproved";
      throw new GuardError(`${name} has executeApproved, but its argument ${lost} cannot be stored exactly; ${remedy}`);
    }
    const inRun = (runId: string, isDirect: boolean): Promise<unknown> =>
      outsideRuns(() => {
        const declared = { entry, settings: stored, takesTurns: false };
        const scope = new RunScope({ session, runId, labels, isContinuation: false, declared });
        return scope.run(() =>
          endOnRefusal(
            () => this.attempt(session, call, { isDirect }),
            () => scope.end(),
          ),
        );
      });
    try {
      return await inRun(FIRST_RUN, true);
    } catch (error) {
      return error instanceof NeedsAcquisition ? inRun(await this.runIdIn(session), false) : Promise.reject(error);
    }
  }

  /** A run that has ended answers equal calls for as long as its approval and its result would last. */
  private async runIdIn(session: string): Promise<string> {
    const last = (await listRuns(this.settings.journals.calls, { session_id: session })).at(-1);
    if (last === undefined) {
      return FIRST_RUN;
    }
    const lifetimeMs = Math.min(this.guard.approvalTtlMs ?? APPROVAL_TTL_MS, this.guard.keepMs ?? KEEP_MS);
    const isOver = ["completed", "cancelled"].includes(last.status) && Date.now() - last.started.getTime() > lifetimeMs;
    return isOver ? String(Number(last.id) + 1) : last.id;
  }
}

/** A refusal completes the run of a call, so that an equal call gets it again. */
async function endOnRefusal(task: () => Promise<unknown>, end: () => Promise<void> | undefined): Promise<unknown> {
  try {
    return await task();
  } catch (error) {
    await (isNoResult(error) && end());
    throw error;
  }
}
