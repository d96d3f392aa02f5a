/** The cases that all clients share for recorded runs, and the behavior that they cannot express. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { callsOf } from "../src/client.js";
import { OutcomeUnknown, QuotaExceeded, type Statehouse } from "../src/index.js";
import { delta, expand, userInput } from "../src/runs/delta.js";
import { canonical, digest } from "../src/runs/digest.js";
import { newEvent } from "../src/runs/events.js";
import { Journals } from "../src/runs/journals.js";
import { type Guard, GuardError, maskSecrets, NOT_DONE, type Pause, Recorder, resuming, textPart } from "../src/runs.js";
import { all, client } from "./common.js";
import { ROOT } from "./nodes.js";

const CASES = JSON.parse(readFileSync(join(ROOT, "clients/run-cases.json"), "utf8"));
type Step = typeof CASES;

class Timeout extends Error {
  override name = "Timeout";
}
class Declined extends Error {
  override name = "Declined";
}

test("runs: digests, masks and deltas match the shared cases", () => {
  for (const one of CASES.digests) {
    assert.deepEqual([canonical(JSON.parse(one.json)), digest(JSON.parse(one.json))], [one.canonical, one.digest]);
  }
  for (const { parts, masked = parts.join("") } of CASES.masking) {
    assert.deepEqual(maskSecrets({ a: [parts.join("")] }), { a: [masked] });
  }
  for (const one of CASES.deltas) {
    const { pieces, literals } = delta(one.base, one.request, one.last_is_new);
    const roles = one.request.map((name: string) => (name === name.toUpperCase() ? "user" : "tool"));
    assert.deepEqual([pieces, expand(one.base, pieces), userInput(roles, literals)], [one.input, one.request, one.users]);
  }
});

function guardOf({ key, approval, reconcile }: Step): Guard {
  const answers = reconcile?.map((one: string) => (one === "NOT_DONE" ? NOT_DONE : one));
  return {
    key: key && ((args) => args[key]),
    approval,
    reconcile: answers && (() => answers.shift()),
    safeErrors: [Declined],
    settleAfterMs: 10,
  };
}

async function modelStep(house: Recorder, session: string, step: Step): Promise<string> {
  const messages = step.model.map((name: string) => CASES.messages[name]);
  const message = CASES.messages[step.reply];
  const call = house.modelCall(session, { model: "m", messages, instructions: step.instructions ?? "Be kind." });
  return call
    .run<string>(
      () => (message ? "called" : Promise.reject(new Timeout("no response"))),
      () => ({ message, native: message, model: "m", usage: { input: 100, output: 10 } }),
      () => "reused",
    )
    .catch((error) => (error instanceof Timeout ? "error" : error instanceof QuotaExceeded ? "quota" : Promise.reject(error)));
}

async function toolStep(house: Recorder, session: string, step: Step): Promise<Pause | undefined> {
  let runs = 0;
  const execute = () => {
    runs++;
    if (step.does !== "return") {
      throw step.does === "timeout" ? new Timeout("no response") : new Declined("declined");
    }
    return "sent";
  };
  const outcome = await house
    .toolCall(session, step.tool)
    .run(execute, (content) => ({ content, status: "ok" }))
    .catch((error) => (error instanceof Timeout ? { substitute: { status: "error_raised" } } : Promise.reject(error)));
  const result: Step =
    "output" in outcome
      ? { status: "ok", content: outcome.output }
      : "pause" in outcome
        ? { status: outcome.pause.kind }
        : outcome.substitute;
  assert.deepEqual([result.status, runs, result.content], [step.expect, Number(step.ran), step.content ?? result.content]);
  return "pause" in outcome ? outcome.pause : undefined;
}

async function play(db: Statehouse, scenario: Step): Promise<void> {
  const options = {
    guards: scenario.guard && { refund: guardOf(scenario.guard) },
    reserve: scenario.reserve,
    price: () => 0.01,
  };
  const workers = new Map<string, Recorder>();
  let [session, worker, paused] = ["s", "a", ""];
  for (const step of scenario.steps) {
    [session, worker] = [step.session ?? session, step.worker ?? worker];
    const house = workers.get(worker) ?? new Recorder(db, "support", options);
    workers.set(worker, house);
    const scoped = <T>(task: () => T): T => (step.resuming ? resuming(task) : task());
    if (step.restart) {
      workers.delete(worker);
    } else if (step.model) {
      assert.equal(await scoped(() => modelStep(house, session, step)), step.expect);
    } else if (step.tool) {
      paused = (await scoped(() => toolStep(house, session, step)))?.id ?? paused;
    } else if (step.ready) {
      assert.deepEqual(await house.ready(), step.ready);
    } else if (step.decide) {
      const approvals = db.approvals("");
      await approvals[step.decide === "approved" ? "approve" : "refuse"](await approvals.get(paused), "ada", {
        reason: "checked",
      });
    } else if ("reconcile" in step) {
      await db.tools("ada").reconcile(paused, { output: step.reconcile });
    } else if (step.erase) {
      await db.erasures.erase([{ toolCall: step.erase }], { reason: "test" });
    }
  }
}

for (const scenario of CASES.scenarios) {
  test(`runs: ${scenario.name}`, async () => {
    const db = await client();
    if (scenario.budget) {
      await db.budgets.set("agent:support", { money: scenario.budget });
    }
    await play(db, scenario);
    const events = await all(db.sessions.events("s"));
    assert.deepEqual(
      events.map(({ type }) => type),
      scenario.events,
    );
    if (scenario.payloads) {
      assert.deepEqual(
        events.map(({ payload }) => payload),
        scenario.payloads,
      );
    }
    if (scenario.commits) {
      const decisions = scenario.steps.filter((step: Step) => step.decide).length;
      assert.equal((await all(db.replay())).length - decisions, scenario.commits);
    }
  });
}

const HELLO = { model: ["hi"], reply: "hello" };
const REFUND = { id: "c1", name: "refund", arguments: { order: "A" } };

test("runs: during an outage guards fail closed, and events are stored afterwards in order", async () => {
  let isDown = false;
  const db = await client({
    fetch: (url, init) => (isDown ? Promise.reject(new TypeError("fetch failed")) : fetch(url, init)),
  });
  const house = new Recorder(db.with({ timeoutMs: 1000 }), "support", { guards: { refund: {} }, price: () => 0 });
  isDown = true;
  assert.equal(await modelStep(house, "s", HELLO), "called");
  await assert.rejects(
    house.toolCall("s", REFUND).run(assert.fail, () => ({ content: "", status: "ok" })),
    OutcomeUnknown,
  );
  isDown = false;
  // On a busy machine, the short timeout can end a flush early.
  await house.flush().catch(() => house.flush().catch(() => house.flush()));
  assert.deepEqual(
    (await all(db.sessions.events("s"))).map(({ type }) => type),
    ["user_message", "llm_request", "llm_response"],
  );
});

test("runs: large messages, results and read sets are recorded whole", async () => {
  const db = await client();
  const large = "x".repeat(1_200_000);
  const keys = Array.from({ length: 1100 }, (_, number) => `k${number}`);
  const house = new Recorder(db, "support", { guards: { refund: { key: (args) => args.order } } });
  await house.modelCall("s", { model: "m", messages: [{ role: "user", parts: [textPart(large)] }] }).begin();
  const pay = (session: string) =>
    house.toolCall(session, REFUND).run(
      async () => (await db.getMany("shop", keys)) && large,
      (content) => ({ content, status: "ok" }),
    );
  await pay("s");
  assert.deepEqual(await pay("t"), { substitute: { content: large, status: "reused" } });
  assert.equal((await house.explain("s", "c1")).length, keys.length);
});

test("runs: cached logs are bounded by bytes, except those with buffered writes", async () => {
  const journals = new Journals(callsOf(await client()), "support", {}, false);
  const text = "x".repeat(50 << 20);
  const [buffered, , newest] = ["buffered", "oldest", "newest"].map((id) => {
    const journal = journals.get(id);
    journal.log.add(newEvent("state_read", "key", { agent: "support" }, { error: text }));
    if (id === "buffered") {
      journals.defer(journal, 0);
    }
    return journal;
  });

  assert.equal(journals.get("newest"), newest);
  assert.equal(journals.get("buffered"), buffered);
  assert.equal(journals.get("oldest").log.events.size, 0);
});

test("runs: a misspelled guard or option is refused", async () => {
  const db = await client();
  assert.throws(() => new Recorder(db, "support", { guards: { refund: { aproval: true } as Guard } }), GuardError);
  assert.throws(() => new Recorder(db, "support", { guard: {} } as object), /unknown option guard/);
});
