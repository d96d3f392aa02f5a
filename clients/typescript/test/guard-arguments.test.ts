/** A guarded function gets the arguments that were checked and approved, or is not called. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { inspect } from "node:util";
import {
  CallRefused,
  currentCall,
  Done,
  GuardError,
  House,
  KeyConflict,
  NOT_DONE,
  ResultUnavailable,
  RunPaused,
} from "../src/house.js";
import type { Statehouse } from "../src/index.js";
import { Recorder } from "../src/runs.js";
import { testClient } from "../src/testing.js";
import { change, draw, EXACT, LOSSY, PrivateRow, Row, randomOf } from "./drawn-arguments.js";

const SEED = Number(process.env.STATEHOUSE_TEST_SEED ?? 1);
const CASES = Number(process.env.STATEHOUSE_TEST_EXAMPLES ?? 15);

// biome-ignore lint/suspicious/noExplicitAny: the tests pass values of all types
type Call = { id: string; value?: any };
const key = ({ id }: Call): string => id;

async function setUp(t: TestContext) {
  const db = await testClient();
  const warnings: string[] = [];
  t.mock.method(process, "emitWarning", (message: string) => warnings.push(message));
  const hints = (text: string): number => warnings.filter((one) => one.includes(text)).length;
  return { db, house: new House("shop", { client: db }), recorder: new Recorder(db, "shop"), hints };
}

/** Makes a call that must wait, grants its approval, and returns the arguments that it showed. */
async function approve(db: Statehouse, call: Promise<unknown>): Promise<unknown> {
  const paused = await call.catch((error: unknown) => error);
  assert.ok(paused instanceof RunPaused, inspect(paused));
  const request = (await db.approvals("").pending()).find(({ id }) => id === paused.pause.id);
  assert.ok(request);
  await db.approvals("").approve(request, "ada");
  return request.arguments;
}

const state = (value: unknown): string => inspect(value, { depth: null, getters: true, showHidden: true, sorted: true });

for (const api of ["house", "recorder"] as const) {
  const isStrict = api === "house";
  const apiOf = async (t: TestContext) => {
    const all = await setUp(t);
    return { ...all, own: all[api] as House };
  };

  test(`${api}: the function gets what was approved, whenever its argument changes`, async (t) => {
    const { db, own } = await apiOf(t);
    const moments = ["never", "while it waits", "after the call", "in the predicate", isStrict ? "in the function" : "never"];
    let executed = 0;
    for (let index = 0; index < CASES; index++) {
      const random = randomOf(SEED * 1_000_003 + index);
      const [value, when, calls] = [draw(random, [...EXACT, ...LOSSY]), moments[random(moments.length)], [] as string[]];
      const [approved, args] = [state(value), { id: String(index), value }];
      let isArmed = false;
      const moment = (name: string): true => {
        if (isArmed && name === when) {
          isArmed = false;
          change(args, random);
        }
        return true;
      };
      const pay = own.guard({ name: "pay", key, approval: () => moment("in the predicate") }, (call: Call) => {
        moment("in the function");
        calls.push(state(call.value));
      });
      if (isStrict && /Row/.test(approved)) {
        await assert.rejects(pay(args), /pass its id/);
        continue;
      }
      await approve(db, pay(args));
      isArmed = true;
      moment("while it waits");
      const isEqual = state(args.value) === approved;
      const call = pay(args).catch((error) => assert.ok(error instanceof RunPaused || error instanceof GuardError, error));
      moment("after the call");
      await call;
      const mustRun = isEqual && (isStrict || state(args.value) === approved);
      assert.deepEqual(calls, mustRun || calls.length > 0 ? [approved] : [], `seed ${SEED}, case ${index}, ${when}`);
      executed += calls.length;
    }
    assert.ok(executed > CASES / 4);
  });

  test(`${api}: a predicate that reads an absent argument does not skip the approval`, async (t) => {
    const { own, hints } = await apiOf(t);
    const cases: [(call: Call) => boolean | Promise<boolean>, unknown, boolean][] = [
      [({ value }) => value > 500, undefined, true],
      [async ({ value }) => (await value).amount > 500, { cents: 90_000 }, true],
      [({ value }) => value.some((line: { kind: string }) => line.kind === "wire"), [{ type: "wire" }], true],
      [({ value }) => value[0] > 500, [], true],
      [(total) => Number(total) > 500, 900, true],
      [(call) => "value" in call && call.value > 500, undefined, false],
      [(call) => JSON.stringify(structuredClone(call)).length > 500, { amount: 5 }, false],
      [(call) => JSON.stringify(call).length > 500 || call.value.note !== null, { note: null }, false],
    ];
    for (const [index, [approval, value, asks]] of cases.entries()) {
      const pay = own.guard({ name: `${api}-${index}`, key, approval }, (_: Call) => "paid");
      const outcome = await pay({ id: "A", value }).catch((error) => error.pause.kind);
      assert.deepEqual([outcome, hints(`${api}-${index} read`)], asks ? ["approval", 1] : ["paid", 0], `case ${index}`);
    }
  });

  test(`${api}: a lookup without a match is no result`, async (t) => {
    const { own } = await apiOf(t);
    const empty = [undefined, false, 0, "", [], {}, new Map(), [].values(), { object: "list", data: [] }];
    let answer: unknown;
    const pay = own.guard({ name: "pay", key, reconcile: () => answer as typeof NOT_DONE }, (_: Call) =>
      Promise.reject("lost"),
    );
    for (answer of isStrict ? [...empty, "a bare result"] : empty) {
      await assert.rejects(pay({ id: "A" }), /unknown outcome/, inspect(answer));
    }
    answer = Done(0);
    assert.equal(await pay({ id: "A" }), 0);
  });

  test(`${api}: outcomes are disjoint, and Error in safeErrors does not match an inner refusal`, async (t) => {
    const { own } = await apiOf(t);
    assert.ok(!(new ResultUnavailable("") instanceof CallRefused));
    const inner = own.guard({ name: "inner", key }, (_: Call) => "paid");
    const outer = own.guard({ name: "outer", key, safeErrors: [Error] }, async ({ id }: Call) => {
      await inner({ id, value: 1 });
      await inner({ id, value: 2 });
    });
    await assert.rejects(outer({ id: "A" }), /unknown outcome/);
  });

  test(`${api}: a generator that has not run is refused, and leaves the key free`, async (t) => {
    const { own } = await apiOf(t);
    const results = ["paid", (function* () {})(), (async function* () {})()];
    const pay = own.guard({ name: "pay", key }, (_: Call): unknown => results.pop());
    await assert.rejects(pay({ id: "A" }), /returned a generator/);
    await assert.rejects(pay({ id: "A" }), /returned a generator/);
    assert.equal(await pay({ id: "A" }), "paid");
  });

  test(`${api}: the labels of a guard add to those of its run`, async (t) => {
    const { own } = await apiOf(t);
    const pay = own.guard({ name: "pay", key, labels: ({ id }) => ({ user: id }) }, ({ id }: Call) => id);
    const settle = own.entry("settle", (id: string) => pay({ id })).withOptions({ labels: { user: "ann" } });
    await own.hold("label:user=bo", { reason: "under review" });
    assert.equal(await settle("cy"), "cy");
    await assert.rejects(settle("bo"), /label:user=bo is on hold/);
  });
}

const NUMERIC: [(call: Call) => boolean | Promise<boolean>, doubtful: unknown[], clear: unknown[]][] = [
  [({ value }) => value > 500, [null, "9,000", "$900", "lots", "", true, [900, 1], { cents: 9 }], [5, "5", "5.25", 5n]],
  [({ value }) => Number.parseFloat(value) > 500, [null, "9,000", "€900"], [5, "5.25"]],
  [(call) => Number.parseInt(call.value, 10) > 500, ["$900"], ["5"]],
  [({ value }) => Number.parseFloat(value.replace("€", "")) > 500, ["€900"], ["€5"]],
  [async (call) => Math.abs(await call.value) * 2 >= 500, [null, "9 000"], [-5]],
  [({ value }) => value.unit === "USD" && value.amount > 500, [{ unit: "USD", amount: null }], [{ unit: "EUR", amount: null }]],
  [
    ({ value }) => value.reduce((sum: number, one: number) => sum + one, 0) > 500,
    [
      [1, "9,000"],
      [1, null],
    ],
    [[1, 2]],
  ],
  [({ value }) => value !== null && value > 500, ["9,000"], [null]],
  [({ value }) => (value ?? 0) > 500, ["all"], [null]],
  [({ value }) => value > "2030-01-01", [], ["2027-03-01"]],
  [({ id, value }) => !["A/DE89", "A/null"].includes(`${id}/${value}`) || value?.startsWith("FR") === true, [], ["DE89", null]],
];

test("House asks if a predicate uses as a number what is none", async (t) => {
  const { house } = await setUp(t);
  for (const [index, [approval, doubtful, clear]] of NUMERIC.entries()) {
    for (const [at, value] of [...doubtful, ...clear].entries()) {
      const pay = house.guard({ name: `number-${index}-${at}`, key, approval }, (_: Call) => "paid");
      const outcome = await pay({ id: "A", value }).catch((error) => error.pause.kind);
      assert.equal(outcome, at < doubtful.length ? "approval" : "paid", `${approval} with ${inspect(value)}`);
    }
  }
});

test("a Recorder warns once if a predicate uses null as a number", async (t) => {
  const { recorder, hints } = await setUp(t);
  const pay = recorder.guard({ name: "tip", key, approval: ({ value }) => value > 500 }, (_: Call) => "paid");
  const results = [await pay({ id: "A", value: null }), await pay({ id: "B", value: null })];
  assert.deepEqual([results, hints("tip used value as a number")], [["paid", "paid"], 1]);
});

for (const api of ["house", "recorder"] as const) {
  test(`${api}: serve gives an entry function arguments of the types that JSON lacks`, async (t) => {
    const { db, [api]: own } = await setUp(t);
    const pay = (own as House).guard({ name: "pay", key, approval: true }, (_: Call) => "paid");
    const settle = own.entry("settle", (...args: unknown[]) => pay({ id: "A" }).then(() => inspect(args, { depth: 9 })));
    const args = [2n ** 70n, undefined, new Date(0), { tags: new Set([1n]), bytes: new Map([["a", Uint8Array.of(1)]]) }];
    await approve(db, settle(...args));
    const stop = new AbortController();
    const end = (_run: unknown, outcome: unknown) => stop.abort(outcome);
    await (own as House).serve({ signal: stop.signal, onResult: end, onError: end });
    assert.equal(stop.signal.reason, inspect(args, { depth: 9 }));
  });
}

test("House refuses an entry function's argument that it cannot rebuild, before any request", async (t) => {
  const { db, house } = await setUp(t);
  const settle = house.entry("settle", (_: unknown) => assert.fail("ran"));
  await assert.rejects(settle({ row: new Row("DE1") }), /its argument 0.row is a Row; pass plain data/);
  assert.deepEqual([...(await db.sessions.list())], []);
});

test("a function keeps its approval and its result when it moves to House", async (t) => {
  const { db, house, recorder } = await setUp(t);
  for (let index = 0; index < CASES / 2; index++) {
    const [args, calls] = [{ id: String(index), value: draw(randomOf(SEED + index), EXACT) }, [] as Call[]];
    const before = recorder.guard({ name: "pay", key, approval: true }, (call: Call) => calls.push(call));
    const after = house.guard({ name: "pay", key: "id", approval: true }, (call: Call) => calls.push(call));
    await approve(db, before(args));
    assert.deepEqual([await after(args), await before(args), calls], [1, 1, [args]]);
  }
});

test("House refuses an argument that it cannot rebuild, before any request", async (t) => {
  const { db, house } = await setUp(t);
  const pay = house.guard({ name: "pay", key: "id" }, (_: Call) => assert.fail("ran"));
  const circular: unknown[] = [];
  circular.push(circular);
  const values = [new Row("DE1"), { toJSON: () => 1 }, Number.NaN, [undefined], new Date("?"), new Map([[1, 2]]), circular];
  for (const value of values) {
    await assert.rejects(pay({ id: "A", value }), /argument value.* of pay is .* pass its id/, inspect(value));
  }
  assert.deepEqual([...(await db.sessions.list())], []);
});

test("the functions of a House guard get copies with the real types, and the handles", async (t) => {
  const { db, house } = await setUp(t);
  type Payment = { id: bigint; due: Date; tags: Set<string>; users: string[]; bank: Row };
  const [bank, seen] = [new Row("DE1"), [] as unknown[]];
  const pay = house.guard(
    {
      name: "pay",
      key: "id",
      ignore: ["bank"],
      labels: ({ users }) => ({ user: users.pop() ?? "" }),
      approval: ({ due, tags }) => tags.delete("rush") && due.getTime() === 0,
      reconcile: (payment) => Done({ at: new Date(payment.due.getTime() + seen.push(payment)) }),
    },
    (payment: Payment): { at: Date } => {
      seen.push(payment);
      throw new Error("timeout");
    },
  );
  const payment = { id: 7n, due: new Date(0), tags: new Set(["rush"]), users: ["bo"], bank };
  assert.deepEqual(await approve(db, pay(payment)), { id: 7, due: "1970-01-01T00:00:00.000Z", tags: ["rush"], users: ["bo"] });
  const { at } = await pay(payment);
  // @ts-expect-error a stored date is a string
  assert.throws(() => at.getTime(), TypeError);
  assert.deepEqual([at, seen, (seen[0] as Payment).bank === bank], ["1970-01-01T00:00:00.002Z", [payment, payment], true]);
});

test("a predicate gets a handle as it is, even if it contains itself", async (t) => {
  const { house } = await setUp(t);
  const value: Record<string, unknown> = {};
  value.self = value;
  const approval = (call: Call): boolean => call.value !== value;
  const pay = house.guard({ name: "pay", key: "id", ignore: ["value"], approval }, (_: Call) => "paid");
  assert.equal(await pay({ id: "A", value }), "paid");
});

test("the types of a House guard follow its function", async (t) => {
  const { house } = await setUp(t);
  type Receipt = { id: string; lines: { note?: string }[] };
  const send = (_: { invoice: string; lines: string[] }): Receipt => ({ id: "r", lines: [] });
  const receipt: Receipt = await house.guard({ name: "send", key: "invoice" }, send)({ invoice: "A", lines: [] });
  house.guard({ name: "send", key: "invoice", reconcile: async () => (receipt ? Done(receipt) : NOT_DONE) }, send);
  house.guard({ name: "send", key: "invoice", reconcile: () => Done({ id: "r", lines: [] }) }, send);
  // @ts-expect-error the key is no argument
  house.guard({ name: "send", key: "invoce" }, send);
  // @ts-expect-error the predicate reads no argument
  house.guard({ name: "send", key: "invoice", approval: ({ amount }) => amount > 500 }, send);
  // @ts-expect-error a bare result is no finding
  house.guard({ name: "send", key: "invoice", reconcile: () => receipt }, send);
  // @ts-expect-error the result has another type
  house.guard({ name: "send", key: "invoice", reconcile: () => Done("r") }, send);
  assert.equal(receipt.id, "r");
});

test("reworded free text is the same call, and the approved text executes", async (t) => {
  const { db, house } = await setUp(t);
  const refund = house.guard({ name: "refund", key: "id", approval: true, notes: ["value"] }, ({ value }: Call) => value);
  assert.deepEqual(await approve(db, refund({ id: "A", value: "Broken." })), { id: "A", value: "Broken." });
  assert.deepEqual([await refund({ id: "A", value: "Damaged" }), await refund({ id: "A" })], ["Broken.", "Broken."]);
});

test("an approval shows and binds the receiver", async (t) => {
  const { db, house, recorder, hints } = await setUp(t);
  type Account = { name: string };
  function transfer(this: Account, _: Call): string {
    return this.name;
  }
  const guard = { name: "transfer", key, approval: true };
  assert.throws(() => house.guard(guard, transfer), /option receiver/);
  assert.throws(() => house.guard(guard, transfer.bind({ name: "north" })), /option receiver/);
  house.guard(guard, ({ id }: Call) => `pay this ${id}, and "this" too`);
  const pay = house.guard({ ...guard, receiver: ({ name }) => name }, transfer);
  assert.deepEqual(await approve(db, pay.call({ name: "north" }, { id: "A" })), { this: "north", id: "A" });
  await assert.rejects(pay.call({ name: "south" }, { id: "A" }), RunPaused);
  assert.equal(await pay.call({ name: "north" }, { id: "A" }), "north");
  await assert.rejects(pay.call({ name: "south" }, { id: "A" }), KeyConflict);

  const released = recorder.guard(guard, transfer);
  await approve(db, released.call({ name: "north" }, { id: "B" }));
  await released.call({ name: "north" }, { id: "B" });
  assert.deepEqual([await pay.call({ name: "north" }, { id: "B" }), hints("option receiver")], ["north", 1]);
});

test("serve executes the stored snapshot", async (t) => {
  const { db, house } = await setUp(t);
  const stop = new AbortController();
  const pay = house.guard({ name: "pay", key: "id", approval: true, executeApproved: true }, (call: Call) => stop.abort(call));
  const args = () => ({ id: "A", value: new Map([["cents", [900n, new Date(0)]]]) });
  await approve(db, pay(args()));
  await house.serve({ signal: stop.signal, onError: (_run, error) => stop.abort(error) });
  assert.deepEqual(stop.signal.reason, args());
});

test("a later call reconciles an earlier one with its types", async (t) => {
  const { house } = await setUp(t);
  const asked: Call[] = [];
  const reconcile = (call: Call) => (asked.push({ ...call }) > 1 ? Done("paid") : NOT_DONE);
  const pay = house.guard({ name: "pay", key: "id", reconcile }, async ({ id }: Call) => (id === "A" ? assert.fail() : "paid"));
  const settle = house.entry("settle", (id: string, time: number) => pay({ id, value: new Date(time) }), {
    session: () => "s",
  });
  await assert.rejects(settle("A", 1), RunPaused);
  assert.deepEqual([await settle("B", 2), asked[1]], ["paid", { id: "A", value: new Date(1) }]);
});

test("a Recorder binds the contents that it can read", async (t) => {
  const { db, recorder, hints } = await setUp(t);
  for (const [index, Kind] of [Row, PrivateRow].entries()) {
    const pay = recorder.guard({ name: `row-${index}`, key, approval: true }, ({ value }: Call) => value.iban);
    assert.doesNotMatch(inspect(await approve(db, pay({ id: "A", value: new Kind("DE1") }))), /DE1/);
    await approve(db, pay({ id: "A", value: new Kind("DE2") }));
    const results = [await pay({ id: "A", value: new Kind("DE2") }), await pay({ id: "A", value: new Kind("changed") })];
    assert.deepEqual([results, hints(`row-${index} has an argument`)], [["DE2", "DE2"], 1]);
  }
});

test("a guard's function that expects one argument instead of the object is refused before the call", async (t) => {
  const { house } = await setUp(t);
  const declare = (name: string, options: object) => house.guard({ name, key: "id", ...options }, (_: Call) => "paid");
  const wrong = {
    approval: (value: unknown) => value === "wire",
    key: (id: string) => id.toString(),
    reconcile: async (id: unknown) => (id === "A" ? Done("paid") : NOT_DONE),
  };
  for (const [option, given] of Object.entries(wrong)) {
    await assert.rejects(declare(option, { [option]: given })({ id: "A", value: "wire" }), /gets all arguments as one object/);
  }
  assert.throws(() => declare("two", { approval: (_: Call, more: Call) => more?.value > 500 }), /several parameters/);
  assert.equal(await declare("right", { approval: (id: Call) => id.value > 500 })({ id: "A", value: 5 }), "paid");
});

test("House does not trust a lookup that has read nothing of its call", async (t) => {
  const { house, hints } = await setUp(t);
  const [paid, none] = [new Set<unknown>(["A"]), [] as Call[]];
  const cases: [(call: Call) => unknown, isTrusted: boolean][] = [
    [(number) => (paid.has(number) ? Done("found") : NOT_DONE), false],
    [(number) => (paid.has(`${number}`) ? NOT_DONE : Done("found")), false],
    [(call) => (paid.has(Object(call).di) ? Done("found") : NOT_DONE), false],
    [({ id }) => (id === "B" ? Done("found") : NOT_DONE), true],
    [(call) => (none.some(({ id }) => id === call.id) ? Done("found") : NOT_DONE), true],
    [(call) => (paid.has(JSON.stringify(structuredClone(call))) ? Done("found") : NOT_DONE), true],
    [(_call) => (paid.has(currentCall().idempotencyKey) ? Done("found") : NOT_DONE), true],
    [() => NOT_DONE, true],
  ];
  for (const [index, [reconcile, isTrusted]] of cases.entries()) {
    let calls = 0;
    const guard = { name: `lookup-${index}`, key, reconcile: reconcile as () => typeof NOT_DONE, settleAfterMs: 0 };
    const pay = house.guard(guard, (_: Call) => (++calls > 1 ? "paid" : Promise.reject("lost")));
    await assert.rejects(pay({ id: "A" }), /unknown outcome/);
    const outcome = await pay({ id: "A" }).catch((error) => error.pause.kind);
    const isWarned = hints(`lookup-${index} as one object, but has read none`) > 0;
    assert.deepEqual([outcome, isWarned], isTrusted ? ["paid", false] : ["outcome_unknown", true], String(reconcile));
  }
});

test("House asks if a predicate has read none of its arguments", async (t) => {
  const { house } = await setUp(t);
  const outcome = (name: string, approval: (call: Call) => boolean) =>
    house
      .guard(
        { name, key, approval },
        (_: Call) => "paid",
      )({ id: "A", value: "wire" })
      .catch((error) => error.pause.kind);
  assert.equal(await outcome("blind", (method: unknown) => method === "wire"), "approval");
  assert.equal(await outcome("switched off", (call) => CASES < 0 && call.value === "wire"), "paid");
});

test("House refuses a key that is made of an absent argument or an object", async (t) => {
  const { db, house } = await setUp(t);
  const declare = (given: (call: Call) => string) => house.guard({ name: "pay", key: given }, (_: Call) => "paid");
  await assert.rejects(declare((number) => `${number}`)({ id: "A" }), /contains '\[object '/);
  await assert.rejects(declare(({ value }) => `${value}`)({ id: "A", value: { id: 1 } }), /contains '\[object '/);
  await assert.rejects(declare(({ value }) => `pay-${value}`)({ id: "A" }), /contains 'undefined'/);
  assert.deepEqual([...(await db.sessions.list())], []);
  assert.equal(await declare(({ id, value }) => value ?? id)({ id: "undefined behavior" }), "paid");
});

test("the error for a misspelled option lists all options", async (t) => {
  const { house, recorder } = await setUp(t);
  const guard = { name: "pay", key, aproval: true };
  assert.throws(
    () => house.guard(guard, key),
    /'aproval'.* keepMs, name, labels, executeApproved, .*, ignore, notes, receiver$/,
  );
  assert.throws(() => house.mcpGuard(guard, key), /receiver, caller, anonymous, sharedKey$/);
  assert.throws(() => recorder.guard(guard, key), /name, labels, executeApproved, pending, waitMs, dashboard, external$/);
});

/** Each has the members by which its library's handles are recognized. */
const TRANSACTIONS: Record<string, (isOpen: boolean) => object> = {
  prisma: (isOpen) => ({ $executeRaw() {}, ...(!isOpen && { $connect() {} }) }),
  knex: (isOpen) => Object.assign(() => {}, isOpen && { isTransaction: true }),
  "knex-query": (isOpen) => ({ client: { acquireConnection() {}, transacting: isOpen }, transacting: assert.fail }),
  sqlite: (isOpen) => Object.create({ inTransaction: isOpen }),
  mongodb: (isOpen) => Object.create({ inTransaction: () => isOpen }),
  pg: (isOpen) => Object.create({ getTransactionStatus: () => (isOpen ? "T" : "I") }),
  drizzle: (isOpen) => ({ dialect: {}, ...(isOpen && { rollback() {} }) }),
  sequelize: (isOpen) => ({ sequelize: {}, afterCommit() {}, finished: isOpen ? undefined : "commit" }),
  typeorm: (isOpen) => ({ queryRunner: Object.create({ isTransactionActive: isOpen }) }),
};

test("a call inside a database transaction is refused, and leaves its key free", async (t) => {
  const { house } = await setUp(t);
  const credit = house.guard({ name: "credit", key, ignore: ["value"] }, (_: Call, _handle?: object) => "paid");
  class Ledger {
    constructor(readonly books: object) {}
    credit = credit;
  }
  for (const [id, handle] of Object.entries(TRANSACTIONS)) {
    await assert.rejects(
      credit({ id, value: handle(true) }),
      /value(.queryRunner|.client)? is in a transaction .* set external/,
      id,
    );
    await assert.rejects(credit({ id }, { trx: handle(true) }), /argument 2.trx.* is in a transaction/, id);
    await assert.rejects(new Ledger(handle(true)).credit({ id }), /this.books.* is in a transaction/, id);
    assert.equal(await credit({ id, value: handle(false) }), "paid");
  }
  assert.equal(await credit({ id: "data", value: { isTransaction: true, rollback: true, dialect: "pg" } }), "paid");
});

test("a transaction is found in an object literal and in an array, but not among a pool's connections", async (t) => {
  const { house } = await setUp(t);
  const books = Object.create({ inTransaction: true });
  const credit = house.guard({ name: "credit", key, ignore: ["value"] }, (_: Call) => "paid");
  class Pool {
    readonly clients = [books];
  }
  await assert.rejects({ books, credit }.credit({ id: "A" }), /this.books is in a transaction/);
  await assert.rejects(credit({ id: "A", value: { shards: [books] } }), /value.shards.0 is in a transaction/);
  assert.equal(await credit({ id: "A", value: new Pool() }), "paid");
});

for (const end of ["commit", "rollback"] as const) {
  for (const failure of [undefined, new Error("timeout")]) {
    test(`an uncommitted write is reconciled only after its ${end}, ${failure ? "with" : "without"} an error`, async (t) => {
      const { house } = await setUp(t);
      const books = Object.create({ inTransaction: false });
      let [rows, isFirst] = [0, true];
      const reconcile = () => (rows > 0 ? Done("paid") : NOT_DONE);
      const credit = house.guard({ name: "credit", key, ignore: ["value"], reconcile, settleAfterMs: 0 }, (_: Call) => {
        rows += 1;
        books.inTransaction = isFirst;
        return isFirst && failure ? Promise.reject(failure) : Promise.resolve("paid");
      });
      const isUnknown = (error: unknown) => error instanceof RunPaused && error.pause.kind === "outcome_unknown";
      await assert.rejects(credit({ id: "A", value: books }), isUnknown);
      [rows, isFirst, books.inTransaction] = [end === "commit" ? 1 : 0, false, false];
      assert.equal(await credit({ id: "A", value: books }), "paid");
      assert.equal(rows, 1);
    });
  }
}

test("an external effect may use a transaction, and a Recorder warns of one", async (t) => {
  const { house, recorder, hints } = await setUp(t);
  const open = Object.create({ inTransaction: true });
  const pay = (_: Call, _handle: object): string => "paid";
  assert.equal(await house.guard({ name: "mail", key, external: true }, pay)({ id: "A" }, open), "paid");
  assert.equal(await recorder.guard({ name: "credit", key }, pay)({ id: "A" }, open), "paid");
  assert.equal(hints("is in a transaction"), 1);
});

test("a Temporal value is approved as its text, and reaches the function with its type", async (t) => {
  const { db, house } = await setUp(t);
  const texts = {
    Duration: "P1Y2M3DT4H0.000000005S",
    Instant: "2027-01-08T10:15:30.000000001Z",
    PlainDate: "2027-01-08[u-ca=japanese]",
    PlainDateTime: "2027-01-08T10:15:30",
    PlainMonthDay: "02-29",
    PlainTime: "10:15:30",
    PlainYearMonth: "2027-01",
    ZonedDateTime: "2026-10-25T02:30:00+01:00[Europe/Oslo]",
  };
  const pay = house.guard({ name: "pay", key, approval: true }, ({ value }: Call) => `${value.constructor.name} ${value}`);
  for (const [id, text] of Object.entries(texts)) {
    const value = Reflect.get(globalThis, "Temporal")[id].from(text);
    assert.deepEqual(await approve(db, pay({ id, value })), { id, value: text });
    assert.equal(await pay({ id, value }), `${id} ${text}`);
  }
  const byDay = house.guard({ name: "close", key: "value" }, (_: Call) => "closed");
  const day = Reflect.get(globalThis, "Temporal").PlainDate.from("2027-01-08");
  await assert.rejects(byDay({ id: "A", value: day }), /the key of close is '2027-01-08' \(a PlainDate\)/);
  const unbalanced = Reflect.get(globalThis, "Temporal").Duration.from({ milliseconds: 1500 });
  await assert.rejects(pay({ id: "A", value: unbalanced }), /is a Duration, which cannot be rebuilt/);
});
