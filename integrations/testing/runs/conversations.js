// Runs the `conversations` of clients/run-cases.json through a binding. The binding supplies `build(worker)`, where
// `worker` has:
//   db, options       the worker's client, and the options of its recorder, which is named "support"
//   instructions      the agent's system prompt
//   answer(messages)  the model. It takes [{ role: "user" | "assistant" | "tool", text, callIds?, callId? }] without
//                     system messages, and returns { calls: [{ id, name, args }] } or { text }, or throws
//   tools             { lookup, refund }, each with `schema(z)`, which returns its Zod schema, and `run(args)`.
//                     The binding adds `delegate({ task })`, whose subagent has `refund`
//   subagent          "recorded" (by a recorder named "billing", with the same `options`) or "plain"
//   memory            a Map that outlives the workers, for what the application itself stores
// It returns { house, say(session, text, { labels, runId }), resume(session), resend?(session, text, options) }. The
// functions return the final text or a pause with its `kind`, or throw. Without `resend`, `say` is called again.
// For recovery it adds `served`, which is the first argument of `house.serve`, and `textOf(result)`.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Statehouse } from "../../../clients/typescript/dist/esm/index.js";
import { newNamespace, testAddress } from "../../../clients/typescript/dist/esm/testing.js";
import { CASES, SETTLE_AFTER_MS, World } from "./cases.js";

const PATIENT = { timeoutMs: 60_000, retry: { tryTimeoutMs: 10_000 } };

/** Returns a client that is a worker of its own, and a function after which none of its requests is sent. */
export function mortalClient(options) {
  let isDead = false;
  const refusal = () => Response.json({ code: "permission_denied", message: "the worker is dead" }, { status: 403 });
  const db = new Statehouse({ ...PATIENT, ...options, fetch: async (url, init) => (isDead ? refusal() : fetch(url, init)) });
  const kill = () => {
    isDead = true;
  };
  return { db, kill };
}

/** Returns the namespace's approvals, as the server sends them. */
export async function approvalsOf(db) {
  return (await db.query("approval.list", { status: "all" })).approvals;
}

/** Returns the statuses of the namespace's approvals, sorted. */
export async function approvalStatuses(db) {
  return (await approvalsOf(db)).map(({ status, withdrawal }) => (withdrawal ? "withdrawn" : status)).sort();
}

/**
 * Registers one test for each conversation. Set `hasDefaults` to false if the framework's schemas cannot have any, and
 * `keepsCalls` if its history lacks the calls of a turn that has thrown.
 */
export function testConversations(name, build, { hasDefaults = true, keepsCalls = true } = {}) {
  const applies = (one) =>
    (hasDefaults || !one.needs_defaults) && (keepsCalls || !one.steps.some(({ say }) => say === "recap"));
  // Most of the time is spent waiting for leases and claims to expire.
  describe(name, { concurrency: 4 }, () => {
    for (const conversation of CASES.conversations.filter(applies)) {
      test(`${name}: ${conversation.name}`, () => playAll(build, conversation));
    }
  });
}

/** Plays a conversation in the format of the shared ones, and returns its player. */
export async function playAll(build, conversation, Kind = Player) {
  const player = new Kind(build, conversation, { addresses: await testAddress(), namespace: newNamespace() });
  for (const [index, step] of conversation.steps.entries()) {
    await player.play(step, `step ${index + 1}: ${JSON.stringify(step)}`);
  }
  return player;
}

/** Plays the steps of one conversation, and checks each. */
export class Player {
  memory = new Map();
  deployment = {};

  constructor(build, conversation, place) {
    Object.assign(this, { build, place, world: new World(conversation), db: mortalClient(place).db });
    this.worker = this.newWorker();
  }

  newWorker() {
    const { world, deployment, memory } = this;
    const { db, kill } = mortalClient(this.place);
    let onDeath;
    const death = new Promise((resolve) => {
      onDeath = resolve;
    });
    const die = () => {
      kill();
      this.diedAt = performance.now();
      onDeath({ end: "died" });
      return new Promise(() => undefined);
    };
    const agent = this.build({
      db,
      memory,
      options: world.options(deployment),
      instructions: deployment.instructions ?? "Be kind.",
      answer: (messages) => world.answer(messages),
      tools: world.tools(deployment, die),
      subagent: world.conversation.subagent ?? "recorded",
    });
    return { agent, death };
  }

  async play(step, where = JSON.stringify(step)) {
    const session = step.session ?? "s";
    this.world.step = { ...step };
    const ends = await this.act(step, session);
    for (const { end, text, error } of ends) {
      assert.ok(step.expect.includes(end), `${where} ended as ${end}: ${text ?? error?.stack}`);
      assert.ok(step.answer === undefined || text.includes(step.answer), `${where} answered ${text}`);
      assert.ok(step.not_answer === undefined || !text.includes(step.not_answer), `${where} answered ${text}`);
    }
    if (ends.some(({ end }) => end === "died")) {
      this.worker = this.newWorker();
    }
    assert.deepEqual(this.world.unanswered, [], `${where} sent a tool call without a result`);
    for (const [check, observe] of Object.entries(this.observers(session)).filter(([name]) => name in step)) {
      assert.deepEqual(await observe(), step[check], `${where} has other ${check}`);
    }
  }

  /** Performs a step, and returns how each of its invocations ended. */
  async act(step, session) {
    const { db, worker } = this;
    if ("say" in step || step.resend) {
      this.sent = step.resend ? this.sent : [session, step.say, { labels: step.labels, runId: step.run_id }];
      const { agent } = worker;
      return [await invoke(worker, () => (step.resend && agent.resend ? agent.resend(...this.sent) : agent.say(...this.sent)))];
    }
    if (step.resume) {
      const workers = [worker, ...Array.from({ length: Number(step.resume) - 1 }, () => this.newWorker())];
      return Promise.all(workers.map((one) => invoke(one, () => one.agent.resume(session))));
    }
    if (step.deploy) {
      this.deployment = step.deploy;
      this.worker = this.newWorker();
    } else if (step.decide) {
      const approvals = db.approvals("");
      for (const request of await approvals.pending()) {
        await approvals[step.decide === "approved" ? "approve" : "refuse"](request, "ada", { reason: "checked" });
      }
    } else if (step.reconcile) {
      const [{ key }] = await db.tools("ada").list({ status: "unknown" });
      await db.tools("ada").reconcile(key, { output: step.reconcile });
    } else if (step.await_ready) {
      await until(async () => (await worker.agent.house.ready()).includes(session));
    } else if (step.prune) {
      await until(async () => (await db.sessions.prune(1)).includes(session));
    }
    return [];
  }

  observers(session) {
    const { db, world } = this;
    const { house } = this.worker.agent;
    const payment = world.payments.at(-1);
    return {
      bank: () => world.bank,
      approvals: () => approvalStatuses(db),
      approval_labels: async () => (await approvalsOf(db)).at(-1).labels,
      runs: async () => (await house.runs(session)).map(({ status }) => status),
      ready: () => house.ready(),
      model_calls: () => world.modelCalls,
      references: async () => {
        const { reference } = (await approvalsOf(db)).at(-1).arguments;
        return reference !== undefined && reference === payment.args.reference ? "approved" : payment.args.reference;
      },
      settled: () => payment.at - this.diedAt >= SETTLE_AFTER_MS,
    };
  }
}

function invoke({ death }, call) {
  const ofResult = (result) =>
    typeof result === "string"
      ? { end: /GuardError/.test(result) ? "guard_error" : "done", text: result }
      : { end: result.kind };
  return Promise.race([death, Promise.resolve().then(call).then(ofResult, ofError)]);
}

/** Frameworks wrap the errors of their hooks. */
export function ofError(error) {
  const stop = { RunHandedBack: "handed_back", RunCancelled: "cancelled" }[error?.name];
  for (let cause = error; cause; cause = cause.cause ?? cause.error) {
    if (cause.pause !== undefined || cause.name === "GuardError") {
      return { end: cause.pause?.kind ?? "guard_error" };
    }
  }
  return { end: stop ?? "error", error };
}

/** Waits until a condition holds, for at most a minute. */
export async function until(condition) {
  const deadline = performance.now() + 60_000;
  while (!(await condition())) {
    assert.ok(performance.now() < deadline, `timed out waiting for ${condition}`);
    await sleep(100);
  }
}
