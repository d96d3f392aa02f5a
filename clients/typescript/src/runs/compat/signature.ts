/** A function that a `Recorder` has declared. It gets its caller's own object, which must not change before it starts. */

import type { Json } from "../../json.js";
import { toJson } from "../common/digest.js";
import type { Masker } from "../common/masker.js";
import { checkLabels } from "../common/run-info.js";
import { warnOnce } from "../common/warn.js";
import { isJson } from "../core/declaration.js";
import type { Settings } from "../core/settings.js";
import type { ToolRequest } from "../core/tool-request.js";
import { type Labels, type Signature, type Snapshot, type Target, usesThis } from "../declared/signature.js";
import type { Identity, JsonObject } from "../guards/arguments.js";
import { type Guard, NotStarted } from "../guards/guard.js";
import { JsonArguments, requireComparable } from "./arguments.js";
import { ToolCall } from "./named-call.js";

/** Accepts every declaration and call that release 0.4 accepted. */
export class ReleasedSignature implements Signature {
  readonly fields = [];
  private readonly isMethod: boolean;

  constructor(
    private readonly name: string,
    target: unknown,
  ) {
    this.isMethod = usesThis(target);
  }

  snapshot(masked: Masker, receiver: unknown, args: object): Snapshot {
    requireComparable(this.name, args);
    return new ReleasedSnapshot(masked, this.name, args, receiver, this.isMethod);
  }

  restored(settings: JsonObject): object {
    return settings;
  }

  start(settings: Settings, sessionId: string, request: ToolRequest, guard: Guard): ToolCall {
    return new ToolCall(settings, sessionId, request, guard);
  }
}

class ReleasedSnapshot extends JsonArguments implements Snapshot {
  readonly json = this.real as Json;

  constructor(
    masked: Masker,
    name: string,
    args: object,
    private readonly receiver: unknown,
    private readonly isMethod: boolean,
  ) {
    super(masked, name, toJson(args), args);
  }

  override describe(needsApproval: boolean): Identity {
    if (needsApproval && this.isMethod) {
      warnOnce(
        `${this.tool} uses this, which its approval does not cover; ` +
          "pass that object's id as an argument, or use House.guard with the option receiver",
      );
    }
    return super.describe(needsApproval);
  }

  settings(): Readonly<Record<string, unknown>> {
    return this.validated as Record<string, unknown>;
  }

  /** Release 0.4 did not call the function inside a run, where it may lack its context. */
  labels(derive: (args: unknown) => Labels): Labels {
    try {
      const labels = derive(this.values());
      checkLabels(labels);
      return labels;
    } catch {
      warnOnce(
        `the labels function of ${this.tool} failed inside a run, so holds on its labels do not apply there; ` +
          "derive them from the arguments",
      );
      return {};
    }
  }

  async call(target: Target, rest: readonly unknown[]): Promise<unknown> {
    if (this.isChanged) {
      throw new NotStarted(`the arguments of ${this.tool} were changed during its call; pass a copy`);
    }
    const result: unknown = await Reflect.apply(target, this.receiver, [this.validated, ...rest]);
    if (result !== undefined && !isJson(result)) {
      warnOnce(
        `the result of ${this.tool} is not JSON, but a repeated call gets its JSON form; ` +
          "return JSON, or use House.guard, whose type includes that form",
      );
    }
    return result;
  }
}
