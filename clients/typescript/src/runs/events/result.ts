/** The event from which `follow` takes a run's answer if the last model response is not that answer. */

import { canonical, digest, isSame } from "../common/digest.js";
import { type Masker, maskMessage } from "../common/masker.js";
import { type Message, textOf, textPart } from "../common/messages.js";
import type { RunInfo } from "../common/run-info.js";
import { newEvent, type RunEvent } from "./events.js";
import type { Log } from "./log.js";

/** Returns the `run_result` for a text or a structured output, or nothing if the last response has it. */
export function resultEvents(log: Log, { id, agent, attempt }: RunInfo, masked: Masker, result: unknown): RunEvent[] {
  const responses = log.responsesOf(id).flatMap((key) => log.events.get(key)?.payload ?? []);
  const last = responses.sort((one, other) => (one.attempt ?? 1) - (other.attempt ?? 1)).findLast(({ parent }) => !parent);
  const said = last?.message ?? { role: "assistant", parts: [] };
  if (result === textOf(said)) {
    return [];
  }
  const message =
    typeof result === "string"
      ? maskMessage(masked, { role: "assistant", parts: [textPart(result)] })
      : structured(masked(result), said);
  return textOf(message) === textOf(said)
    ? []
    : [newEvent("run_result", `result/${digest(id)}/${attempt}`, { agent }, { run: id, attempt, message })];
}

/** Keeps the call of an output tool that has given this output, apart from defaults. Followers may read that call. */
function structured(output: unknown, said: Message): Message {
  try {
    if (isSame(JSON.parse(textOf(said)), output)) {
      return said;
    }
  } catch {
    // The response is not JSON.
  }
  const calls = said.parts.filter(
    (part) => part.type === "tool_call" && isSame({ ...Object(output), ...Object(part.arguments) }, output),
  );
  return { role: "assistant", parts: [...calls, textPart(canonical(output))] };
}
