/** The rule under which a message waits for its turn, and what `serve` needs to start one whose caller has gone. */

import type { RunStart } from "../../contract.js";
import { toJson } from "../common/digest.js";
import type { ModelRequest } from "../common/messages.js";
import type { Origin, OriginNote } from "../events/origin.js";
import type { Settings } from "./settings.js";

/** The setting that holds the `Origin` of a run that may be queued, and so may have no recorded request. */
export const ORIGIN = "@origin";

/** The members that tell the server what a new message does to a paused run and to a running one. */
export type TurnRule = Pick<RunStart, "on_message" | "on_running">;

/** `takesTurns` is that of the run's declaration. */
export function turnRule(onMessage: Settings["onMessage"], takesTurns: boolean | undefined): TurnRule {
  if (takesTurns === false || (onMessage === "supersede" && !takesTurns)) {
    return { on_message: onMessage === "refuse" ? "refuse" : "supersede" };
  }
  return {
    on_message: onMessage === "interrupt" ? "supersede" : onMessage,
    on_running: onMessage === "supersede" ? "queue" : onMessage,
  };
}

/** Returns the value of `ORIGIN`. `request` is given if the run waits at its first model request. */
export function originSetting(note: OriginNote, request: Partial<ModelRequest> | undefined): unknown {
  const offered = (request?.tools ?? []).map((tool) => String(Object(tool).name));
  const origin: Origin = { ...note, messages: request?.messages, instructions: request?.instructions, offered };
  return toJson(origin);
}
