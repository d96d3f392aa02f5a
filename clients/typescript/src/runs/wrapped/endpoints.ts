/** Decides which requests are recorded, passed on or refused. An unknown endpoint may cost money, so it is refused. */

import { GuardError } from "../guards/guard.js";
import type { Api } from "./api.js";
import { CHAT } from "./chat-api.js";
import { MESSAGES } from "./messages-api.js";
import { RESPONSES } from "./responses-api.js";

const RECORDED: readonly [RegExp, Api][] = [
  [/\/chat\/completions\/?$/, CHAT],
  [/\/responses(\/compact)?\/?$/, RESPONSES],
  [/\/v1\/messages\/?$/, MESSAGES],
];
const WITHOUT_MODEL = [
  /^(\/v1)?\/(files|uploads|conversations|vector_stores|containers|skills|moderations|chat\/completions)(\/|$)/,
  /\/(count_tokens|input_tokens|cancel)$/,
];

/** Returns the API of a model call, or undefined if the request calls no model. `path` is relative to the base URL. */
export function apiOf(method: string, path: string): Api | undefined {
  if (method !== "POST") {
    return undefined;
  }
  const [, api] = RECORDED.find(([pattern]) => pattern.test(path)) ?? [];
  if (api === undefined && !WITHOUT_MODEL.some((pattern) => pattern.test(path))) {
    throw refusal(`POST ${path}`);
  }
  return api;
}

export function refusal(what: string): GuardError {
  return new GuardError(`a wrapped client cannot record or charge ${what}; use the unwrapped client, outside the budgets`);
}
