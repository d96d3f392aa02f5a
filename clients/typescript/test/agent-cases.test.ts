/** The calls of the agent layer that the clients of all languages share. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AmbiguousEffect, type Approval, EffectUnderWay, EffectUnknown, Statehouse } from "../src/index.js";
import { all } from "./common.js";
import { PACKAGE } from "./nodes.js";

interface Case {
  readonly name: string;
  readonly call: string;
  readonly arguments: { readonly input: unknown; readonly effect: string };
  readonly exchanges: readonly { method: string; params: object; typescript?: object; result: unknown }[];
  readonly outcome: unknown;
}

/** Numbers with more digits than a double holds are carried as marked strings, and unmarked again in responses. */
const TEXT = readFileSync(join(PACKAGE, "../agent-cases.json"), "utf8").replace(/: (\d\.\d{17,})/g, ': "exact:$1"');
const CASES: readonly Case[] = JSON.parse(TEXT).cases;

async function once(db: Statehouse, { input, effect }: Case["arguments"]): Promise<unknown> {
  const run = () => {
    if (effect !== "returns") {
      throw effect === "unknown" ? new EffectUnknown("boom") : new Error("boom");
    }
    return { id: 1 };
  };
  try {
    return await db.tools("w").once("send", input, run, { key: "k", waitMs: 60_000 });
  } catch (error) {
    assert.match((error as Error).message, /boom|declined|unknown|running/);
    return { error: error instanceof AmbiguousEffect ? "ambiguous" : error instanceof EffectUnderWay ? "running" : "failed" };
  }
}

const decided = (approval: Approval) => ({ status: approval.status, by: approval.decision?.by ?? null });

const CALLS: Record<string, (db: Statehouse, given: Case["arguments"]) => Promise<unknown>> = {
  acquire: async (db) => (await db.leases("w").acquire(["a", "b"], { ttlMs: 5000 }))?.tokens,
  take_over: async (db) => (await db.leases("w").takeOver(["a", "b"], { ttlMs: 5000 })).tokens,
  renew_and_release: async (db) => {
    await db.leases("w").renew({ holder: "w", tokens: { a: 7 } }, { ttlMs: 5000 });
    await db.leases("w").release({ holder: "w", tokens: { a: 7 } });
  },
  once,
  reconcile: (db) => db.tools("w").reconcile("k", { output: { id: 1 } }),
  request_approval: async (db) =>
    decided(await db.approvals("w").request("ok", "buy", { n: 1 }, { reason: "low", ttlMs: 5000 })),
  pending_approvals: async (db) => (await db.approvals("w").pending()).map((one) => one.id),
  get_and_refuse: async (db) =>
    decided(await db.approvals("w").refuse(await db.approvals("w").get("ok"), "ada", { reason: "no" })),
  reserve_and_settle: async (db) => {
    const held = await db.budgets.reserve({ agent: "ada", money: "0.25", ttlMs: 5000 });
    const settled = await db.budgets.settle(held, { money: "0.3" });
    return { over: settled.over.money, late: settled.isLate };
  },
  create_session: async (db) => {
    const { name, labels, created } = await db.sessions.create({ id: "s" });
    return { name, labels, created_ms: created.getTime() };
  },
  append: async (db) => {
    const event = await db.sessions.append(
      "s",
      "llm_response",
      { text: "hi" },
      { tokensIn: 7, tokensOut: 3, model: "m", expected: 0 },
    );
    return { sequence: event.sequence, tokens_in: event.tokensIn };
  },
  events: async (db) => {
    const sequences = [];
    for await (const event of db.sessions.events("s", { types: ["llm_response"] })) {
      sequences.push(event.sequence);
    }
    return sequences;
  },
  purge: (db) => db.sessions.delete("s", { purge: true }),
  merge: async (db) => {
    const { value, version } = await db.documents.guild("g").merge({ b: null }, { ifVersion: 3 });
    return { value, version };
  },
  totals: async (db) => {
    const result = await db.runs.totals({
      since: "2026-01-02",
      until: new Date("2026-01-03T01:00+02:00"),
      label: "user",
      limit: 1,
    });
    const sums = result.groups[0]?.days["2026-01-02"] ?? assert.fail();
    const calls = [sums.failedRuns, sums.runs, sums.modelCalls, sums.toolCalls, sums.errors];
    const counts = [...calls, sums.tokensIn, sums.tokensOut, sums.estimatedCalls, sums.unpricedCalls, sums.p50Ms, sums.p95Ms];
    return { counts, cost: result.sums.costUsd, unsettled: result.unsettledUsd };
  },
  find: async (db) => {
    const filters = { agent: "a", labels: { user: "u" }, status: "failed", tool: "t", text: "x" } as const;
    const runs = db.runs.find({ since: "7d", score: "n", scoreMin: 0, scoreMax: 0.5, sort: "cost", limit: 2, ...filters });
    return (await all(runs)).map((run) => [run.id, run.costUsd, run.excerpt, JSON.stringify(run.scores[0]?.value)]);
  },
  score: (db) => db.runs.score("s", "thumbs", false, { comment: "slow", author: "w" }),
  export: async (db) => {
    const pages = await all(db.runs.export({ cursor: "1" }));
    return Object.fromEntries(pages.map(({ cursor, calls }) => [cursor, calls.map((call) => call.cost_usd)]));
  },
};

for (const one of CASES) {
  test(`agent case: ${one.name}`, async () => {
    const sent: unknown[] = [];
    const respond: typeof fetch = async (_url, init) => {
      const { method, params } = JSON.parse(await new Response(init?.body).text());
      const result = one.exchanges[sent.push([method, params]) - 1]?.result;
      const body = JSON.stringify({ result }).replace(/"exact:([\d.]+)"/g, "$1");
      return new Response(body, { headers: { "content-type": "application/json" } });
    };

    const outcome = await CALLS[one.call]?.(new Statehouse({ addresses: "127.0.0.1:1", fetch: respond }), one.arguments);

    assert.deepEqual(
      sent,
      one.exchanges.map(({ method, params, typescript }) => [method, { ...params, ...typescript }]),
    );
    assert.deepEqual(outcome ?? null, one.outcome);
  });
}
