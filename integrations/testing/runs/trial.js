// Runs an agent with many features against a scripted model server.
//
// A binding's `featured.js` exports `Recorder`, `connect`, which returns the tools of an MCP server, and `converse`. That
// function builds the agent, with `house` if one is given, passes each chunk to `onChunk`, and returns `{ answer, ... }`.
// Besides `tools`, the agent has `ask` (calls a model), `delegate` (runs a subagent) and `work` (reports progress).
import { setTimeout as sleep } from "node:timers/promises";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { eventsOf } from "./contract.js";
import { modelServer } from "./model-server.js";

export const RESERVE = 0.5;
const DEADLINE_MS = 60_000;

/** Returns the agent's `output` or `error`, its `chunks`, and the server's `requests` and number of `billed` calls. */
export async function trial(binding, { script = [], value = () => "found", ...features }, house) {
  const server = await modelServer(script);
  const chunks = [];
  const tools = {
    look: ({ pin }) => value(pin),
    fail: () => Promise.reject(new RangeError("the order service is down")),
    refund: () => "paid",
  };
  const given = { url: server.url, signal: server.signal, onChunk: (chunk) => chunks.push(chunk), tools, house, ...features };
  const outcome = await binding
    .converse(given)
    .then(
      (output) => ({ output }),
      (error) => ({ error }),
    )
    .finally(server.close);
  return { ...outcome, chunks, requests: server.requests, billed: server.billed() };
}

/** Runs a trial under a budget. Adds the `events` and the money `spent`, once no reservation is open. */
export async function recordedTrial(binding, features, { limit = 100, ...options } = {}) {
  const db = await testClient({ retry: { tryTimeoutMs: 10_000 } });
  await db.budgets.set("agent:support", { money: limit });
  const house = new binding.Recorder(db, "support", { reserve: RESERVE, ...options });
  const result = await trial(binding, features, house);
  for (const deadline = Date.now() + DEADLINE_MS; Date.now() < deadline; await sleep(20)) {
    const [{ spent, reserved }] = await db.budgets.get("agent:support");
    if (Number(reserved.money ?? 0) === 0) {
      const events = await eventsOf(db, "s");
      return { ...result, db, house, spent: Number(spent.money ?? 0), events };
    }
  }
  throw new Error("a reservation was neither settled nor released");
}

/** Removes the rounding error of a sum of money. */
export const usd = (amount) => Number(amount.toFixed(9));
