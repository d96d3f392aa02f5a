/** A resumed entry function is the run that paused. */

import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Stream } from "openai/streaming";
import { currentRun, House, isPause, oncePerRun, ResultUnavailable, RunPaused } from "../src/house.js";
import { Recorder } from "../src/runs.js";
import { testClient } from "../src/testing.js";

class Declined extends Error {
  code = "funds";
}

type Order = { order: string; text?: string };
const A = { order: "A" };
const LINK = `https://shop.example/?t=eyJ${"a".repeat(12)}.eyJ${"b".repeat(12)}.${"c".repeat(12)}`;
const warnings: string[] = [];
process.on("warning", ({ message }) => warnings.push(message));

async function setUp(api: "House" | "Recorder" = "House") {
  const [db, effects] = [await testClient(), [] as string[]];
  const house = api === "House" ? new House("shop", { client: db }) : (new Recorder(db, "shop") as unknown as House);
  const step = (name: string, approval = false, run: (args: Order) => unknown = () => name) =>
    house.guard({ name, key: ({ order }) => order, approval, safeErrors: [Declined] }, (args: Order) => {
      const result = run(args);
      effects.push(name);
      return result;
    });
  /** Approves what is pending, and returns the outcome of one served attempt. */
  const resume = async (more = {}): Promise<unknown> => {
    await Promise.all((await db.approvals("").pending()).map((one) => db.approvals("").approve(one, "ada")));
    const stop = new AbortController();
    const end = (_run: unknown, outcome: unknown) => stop.abort(outcome ?? "nothing");
    await house.serve({ signal: stop.signal, onResult: end, onError: end, onPause: end, ...more });
    return stop.signal.reason;
  };
  const status = async (): Promise<string | undefined> => (await house.runs("s")).at(-1)?.status;
  return { db, house, effects, step, resume, status };
}

const once = (error: Error) => {
  const errors = [error];
  return () => {
    for (const one of errors.splice(0)) {
      throw one;
    }
  };
};
const named = { sessionId: "s", runId: "r" };

async function read(stream: unknown): Promise<unknown[]> {
  const chunks = [];
  for await (const chunk of (stream instanceof Response ? stream.body : stream) as AsyncIterable<unknown>) {
    chunks.push(chunk);
  }
  return chunks;
}

describe("resumed entry functions", { concurrency: true }, () => {
  for (const api of ["House", "Recorder"] as const) {
    test(`${api}: a handled error is returned again, with its class and its fields`, async () => {
      const { house, effects, step, resume } = await setUp(api);
      const [card, wallet, ship] = [step("card", false, once(new Declined("no"))), step("wallet"), step("ship", true)];
      const checkout = house.entry("checkout", async () => {
        const error = await card(A).catch((thrown) => thrown);
        await (error instanceof Declined && wallet(A));
        return [await ship(A), Object(error).message, Object(error).code];
      });
      await assert.rejects(checkout(), RunPaused);
      assert.deepEqual(
        [await resume(), effects],
        [
          ["ship", "no", "funds"],
          ["wallet", "ship"],
        ],
      );
    });

    test(`${api}: a retry executes the call whose error has failed the run`, async () => {
      const { house, effects, step } = await setUp(api);
      const [card, note] = [step("card", false, once(new Declined("no"))), step("note")];
      const fail = (cause: unknown) => note(A).then(() => Promise.reject(new Error("unpaid", { cause })));
      const checkout = house.entry("checkout", () => card(A).catch(fail)).withOptions(named);
      await assert.rejects(checkout(), /unpaid/);
      await checkout();
      assert.deepEqual(effects, ["note", "card"]);
    });

    test(`${api}: a completed run returns its stored answer`, async () => {
      const { house } = await setUp(api);
      for (const [index, value] of ["text", undefined, null, { at: new Date(0), cents: 2n ** 70n }].entries()) {
        let calls = 0;
        const answer = house.entry(`answer-${index}`, () => (++calls > 1 ? "again" : value)).withOptions({ runId: "m" });
        assert.deepEqual([await answer(), await answer(), calls], [value, value, 1]);
      }
      const secret = house.entry("secret", () => LINK).withOptions({ runId: "m" });
      assert.equal(await secret(), LINK);
      await (api === "House" ? assert.rejects(secret(), ResultUnavailable) : assert.equal(await secret(), LINK));
    });

    test(`${api}: a masked result is not taken for the real one`, async () => {
      const { house, effects, step, resume } = await setUp(api);
      const [create, credit, mail] = [step(`create ${api}`, false, () => LINK), step("credit", true), step("mail")];
      const signUp = house.entry("sign up", async () => {
        const text = String(await create(A));
        await credit(A);
        return mail({ ...A, text });
      });
      await assert.rejects(signUp(), RunPaused);
      const outcome = await resume();
      const isWarned = warnings.some((one) => one.includes(`create ${api} returns its masked result`));
      assert.deepEqual(
        [outcome instanceof ResultUnavailable, effects.includes("mail"), isWarned],
        api === "House" ? [true, false, false] : [false, true, true],
      );
    });

    test(`${api}: a new key does not pay again while a recorded effect is unmet`, async () => {
      const { db, house, effects, step, resume } = await setUp(api);
      const [pay, ship] = [step(`pay ${api}`), step("ship", true)];
      const checkout = house.entry("checkout", async () => [await pay({ order: crypto.randomUUID() }), await ship(A)]);
      await assert.rejects(checkout(), RunPaused);
      await resume();
      const asked = (await db.approvals("").pending()).map(({ action }) => action);
      const isWarned = warnings.some((one) => one.includes(`pay ${api}`));
      assert.deepEqual([asked, effects.length, isWarned], api === "House" ? [["pay House"], 1, false] : [[], 3, true]);
    });
  }

  test("the same arguments resume a failed run, and other arguments begin a new one", async () => {
    const { house } = await setUp();
    const [credits, fail] = [[] as string[], once(new Error("the model is down"))];
    const credit = house.guard({ name: "credit", key: oncePerRun }, ({ order }: Order) => credits.push(order));
    const answer = house.entry("answer", (_text: string) => credit(A).then(fail), { session: () => "s" });
    await assert.rejects(answer("credit me"), /down/);
    await answer("credit me");
    assert.deepEqual([credits.length, (await house.runs("s")).length], [1, 1]);
    await answer("once more");
    assert.equal(credits.length, 2);
  });

  test("the same arguments resume an approved run", async () => {
    const { db, house, effects, step } = await setUp();
    const ship = step("ship", true);
    const checkout = house.entry("checkout", (order: Order) => ship(order), { session: () => "s" });
    await assert.rejects(checkout(A), RunPaused);
    await Promise.all((await db.approvals("").pending()).map((one) => db.approvals("").approve(one, "ada")));
    assert.deepEqual([await checkout(A), effects], ["ship", ["ship"]]);
  });

  test("no guarded call starts after a pause, in finally or after allSettled", async () => {
    const { db, house, effects, step, resume } = await setUp();
    const [ship, pay, release] = [step("ship", true), step("pay", true), step("release")];
    const deliver = house.entry("deliver", () => Promise.all([ship(A), pay(A)]).finally(() => release(A)));
    const settle = house.entry("settle", () => Promise.allSettled([pay({ order: "B" })]).then(() => release({ order: "B" })));
    await assert.rejects(deliver(), RunPaused);
    assert.deepEqual([(await db.approvals("").pending()).length, effects], [2, []]);
    assert.deepEqual([await resume(), effects.splice(0).at(-1)], [["ship", "pay"], "release"]);
    await assert.rejects(settle(), RunPaused);
    assert.deepEqual(effects, []);
  });

  test("a parallel call that begins just after a pause requests its approval, and none executes", async () => {
    const { db, house, effects, step, resume } = await setUp();
    const [ship, pay, mail, undo] = [step("ship", true), step("pay", true), step("mail"), step("undo", true)];
    const pending = async () => (await db.approvals("").pending()).map(({ action }) => action).sort();
    // While this call is undecided, the pause of `ship` is withheld, however slow the machine is.
    let decide = (): void => undefined;
    const decided = new Promise<void>((resolve) => (decide = resolve));
    const slow = house.guard({ name: "slow", key: "order", approval: () => decided.then(() => true) }, (_: Order) => "slow");
    const late = async () => {
      while (!effects.includes("ship") && !(await pending()).includes("ship")) {
        await sleep(10);
      }
      await sleep(200);
      decide();
      return Promise.all([pay(A), mail(A)]);
    };
    const deliver = house.entry("deliver", () => Promise.all([ship(A), slow(A), late()]).catch(() => undo(A)));
    await assert.rejects(deliver(), RunPaused);
    assert.deepEqual([await pending(), effects], [["pay", "ship", "slow"], []]);
    assert.deepEqual(
      [await resume(), effects.sort()],
      [
        ["ship", "slow", ["pay", "mail"]],
        ["mail", "pay", "ship"],
      ],
    );
  });

  test("a Recorder warns about a call after a pause", async () => {
    const { house, effects, step } = await setUp("Recorder");
    const [ship, tell] = [step("ship", true), step("tell")];
    await assert.rejects(house.entry("deliver", () => ship(A).finally(() => tell(A)))(), RunPaused);
    assert.deepEqual([effects, warnings.some((one) => one.startsWith("tell was called although ship"))], [["tell"], true]);
  });

  test("a guarded call in flight finishes its inner calls after a parallel pause", async () => {
    const { house, effects, step } = await setUp();
    const [ship, inner] = [step("ship", true), step("inner")];
    const outer = house.guard({ name: "outer", key: "order" }, (args: Order, paused: Promise<unknown>) =>
      paused.catch(() => inner(args)),
    );
    const both = house.entry("both", () => {
      const paused = ship(A);
      return Promise.all([paused, outer(A, paused)]);
    });
    await assert.rejects(both(), /needs the approval/);
    assert.deepEqual(effects, ["inner"]);
  });

  test("isPause tells a pause from the application's errors and interrupts", () => {
    const paused = new RunPaused({ kind: "approval", id: "1", session: "s", tool: "pay", arguments: {} });
    const interrupt = (value: unknown) => Object.assign(new Error(), { interrupts: [{ id: "1", value }] });
    const ours = [paused, paused.pause, { value: paused.pause }, interrupt(paused.pause), new AggregateError([paused])];
    const others = [undefined, "approval", new Error(), { value: { kind: "approval" } }, interrupt("Close it?")];
    assert.deepEqual([ours.filter(isPause), others.filter(isPause)], [ours, []]);
  });
});

describe("streaming entry functions", { concurrency: true }, () => {
  const readable = (chunks: AsyncGenerator<unknown>) =>
    new ReadableStream(
      { pull: (sink) => chunks.next().then(({ done, value }) => (done ? sink.close() : sink.enqueue(value))) },
      { highWaterMark: 0 },
    );
  const forms: Record<string, (chunks: AsyncGenerator<unknown>) => unknown> = {
    generator: (chunks) => chunks,
    iterable: (chunks) => ({ [Symbol.asyncIterator]: () => chunks }),
    "provider's stream": (chunks) => new Stream(() => chunks, new AbortController()),
    ReadableStream: readable,
    Response: (chunks) => new Response(readable(chunks)),
  };
  for (const [name, form] of Object.entries(forms)) {
    test(`the run and its labels last as long as a ${name}`, async () => {
      const { house, step, resume, status } = await setUp();
      const ship = step("ship", true);
      async function* words() {
        await sleep(10);
        yield currentRun().labels.user;
        yield await ship(A);
      }
      const answer = house.entry("answer", () => form(words())).withOptions({ ...named, labels: { user: "bo" } });
      const stream = await answer();
      assert.equal(await status(), "running");
      await assert.rejects(read(stream), RunPaused);
      const emitted: unknown[] = [];
      const result = await resume({ onChunk: (_run: unknown, chunk: unknown) => emitted.push(chunk) });
      assert.deepEqual([result, emitted, await status()], [["bo", "ship"], ["bo", "ship"], "completed"]);
      const again = answer().then(read);
      await (/generator|Readable/.test(name)
        ? assert.deepEqual(await again, result)
        : assert.rejects(again, ResultUnavailable));
    });
  }

  test("a stream that is closed early ends its run", async () => {
    const { house, status } = await setUp();
    let isClosed = false;
    async function* words() {
      try {
        yield* ["a", "b"];
      } finally {
        isClosed = true;
      }
    }
    const answer = house.entry("answer", words, { session: () => "s" });
    await (await answer()).return();
    assert.equal(await status(), "failed");
    for await (const _ of await answer()) {
      break;
    }
    assert.deepEqual([await status(), isClosed], ["failed", true]);
  });

  test("a result that may never be read ends its run at once", async () => {
    const { house, status } = await setUp();
    for (const [index, result] of [Response.json({}), new Blob(["a"]).stream(), Readable.from(["a"])].entries()) {
      assert.equal(await house.entry(`answer-${index}`, () => result, { session: () => "s" })(), result);
      assert.equal(await status(), "completed");
    }
  });
});
