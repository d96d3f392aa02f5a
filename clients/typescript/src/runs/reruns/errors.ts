/** The errors of a rerun. */

import type { Json } from "../../json.js";
import { firstDifference } from "./difference.js";
import type { RunEvent } from "../events/events.js";
import type { Log } from "../events/log.js";

/**
 * The agent behaved differently than in the recording. `sequence` is the number of the recorded event that differs, or
 * undefined if the agent continued after the last event.
 */
export class Diverged extends Error {
  override name = "Diverged";

  constructor(
    readonly sequence: number | undefined,
    readonly what: string,
    readonly recorded: unknown,
    readonly now: unknown,
  ) {
    const where = sequence === undefined ? "after the last event" : `event ${sequence}`;
    super(`${where}: ${what}\n${firstDifference(recorded, now)}`);
  }
}

/** Thrown during a rerun or a resumed run in place of a model's or a tool's recorded error, with the same name and message. */
export class RecordedError extends Error {
  /** The value that the tool threw, if it was not an `Error`. */
  thrown: Json | undefined;
  /** The text that the model then got as the tool's result. */
  seen: string | undefined;
}

/** Returns the error of an event. Frameworks show an error's name and message to the model, so both are restored. */
export function recordedError(log: Log, event: RunEvent | undefined): RecordedError {
  const text = event?.payload.error ?? "RecordedError: the recording ends during this call";
  const [name = "", ...message] = text.split(": ");
  return Object.assign(new RecordedError(message.join(": ")), {
    name,
    thrown: event?.payload.thrown,
    seen: event && log.resultAfter(event),
  });
}
