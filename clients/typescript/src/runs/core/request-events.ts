/** Builds the events of a model request. */

import { isAltered } from "../common/masker.js";
import type { Message, ModelRequest } from "../common/messages.js";
import { delta, userInput } from "../events/delta.js";
import { type Fields, laneName, newEvent, type RunEvent } from "../events/events.js";
import type { Log } from "../events/log.js";
import type { Asked } from "./run-path.js";
import type { MaskedSetup } from "./setups.js";

const USER_EVENTS_MAX = 50;

/** Returns the new user messages, and the request as a delta against the lane's previous one. `real` is unmasked. */
export function requestEvents(
  log: Log,
  key: string,
  { lane, messages, names, setup, real }: Asked & { readonly setup: MaskedSetup; readonly real: ModelRequest },
  common: Fields,
): RunEvent[] {
  if (log.events.has(key)) {
    return [];
  }
  const base = log.lastRequest.get(laneName(lane));
  const roles = messages.map(({ role }, at) => (real.summaries?.includes(at) ? "system" : role));
  const isNewTurn = roles.at(-1) === "user" && log.events.has(`${base}/response`);
  const { pieces, literals } = delta(log.digests(base ?? ""), names, isNewTurn);
  const users = common.aside ? [] : userInput(roles, literals).slice(-USER_EVENTS_MAX);
  const sent = new Set(users.map((at) => names[at]));
  const others = literals.filter((at) => !users.includes(at)).map((at) => [names[at], messages[at]] as [string, Message]);
  const unseen = new Map(others.filter(([name]) => !log.carriers.has(name) && !sent.has(name)));
  const setups = log.setups.has(setup.digest) ? undefined : { [setup.digest]: setup.masked };
  const fields = { ...common, base: base ?? null, input: pieces, new: [...unseen.values()], setup: setup.digest, setups };
  const causes = [`${base}/response`, ...others.map(([name]) => log.carriers.get(name))];
  return [
    ...users.map((at) => {
      const masked = isAltered(messages[at], real.messages[at]) || undefined;
      return newEvent("user_message", `${key}/user/${at}`, lane, { ...common, message: messages[at] as Message, masked });
    }),
    newEvent("llm_request", key, lane, { ...fields, tasks: real.tasks }, { model: setup.masked.model }, causes),
  ];
}
