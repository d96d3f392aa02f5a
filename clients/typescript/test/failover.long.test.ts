/** Nodes die under load: nothing is lost, nothing is applied twice, and no call lasts longer than its time. */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { add, append, itemKey, OutcomeUnknown, put, Statehouse, Unavailable } from "../src/index.js";
import { all, freshNamespace } from "./common.js";
import { awaitAllFeatures, Cluster, PATIENT } from "./nodes.js";

/** STATEHOUSE_TEST_KILLS names fewer for a quick round. */
const KILLS = Number(process.env.STATEHOUSE_TEST_KILLS ?? 20);
const TIMEOUT_MS = 10_000;
/** How late an answer may come on a machine that is busy with other things. */
const SLACK_MS = 10_000;
const CALLERS = 4;

let cluster: Cluster;

before(async () => {
  cluster = await Cluster.start(3, {});
  await awaitAllFeatures(cluster.addresses);
});

after(() => cluster.stop());

/** Writers that count: each commit adds one, and writes its number. */
class Load {
  readonly done = Array.from({ length: CALLERS }, () => 0);
  readonly failures: unknown[] = [];
  longest = 0;
  /** Calls whose time was too short for an election. */
  late = 0;
  isOver = false;

  constructor(
    private readonly db: Statehouse,
    private readonly patient: Statehouse,
  ) {}

  get sum(): number {
    return this.done.reduce((sum, one) => sum + one);
  }

  async call(caller: number): Promise<void> {
    while (!this.isOver) {
      const number = this.done[caller] as number;
      const began = performance.now();
      const key = String(number).padStart(6, "0");
      const failure = await this.db.commit([add("ada", "sum", 1), put(`caller-${caller}`, key, number)]).then(
        () => undefined,
        (error: unknown) => error,
      );
      this.longest = Math.max(this.longest, performance.now() - began);
      this.done[caller] = number + ((await this.isApplied(failure)) ? 1 : 0);
      // So that the nodes find time to start again.
      await sleep(10);
    }
  }

  /** Unavailable says that nothing was applied; what became of a write in doubt is asked. */
  private async isApplied(failure: unknown): Promise<boolean> {
    if (failure === undefined) {
      return true;
    }
    this.late++;
    if (failure instanceof OutcomeUnknown) {
      return (await this.patient.resolve(failure.id)).status === "committed";
    }
    if (!(failure instanceof Unavailable)) {
      this.failures.push(failure);
    }
    return false;
  }

  async kill(): Promise<void> {
    try {
      for (let kill = 0; kill < KILLS; kill++) {
        const node = await cluster.leader();
        await node.signal("SIGKILL");
        const settled = this.sum;
        const end = performance.now() + PATIENT.timeoutMs;
        while (this.sum < settled + 2 * CALLERS) {
          assert(performance.now() < end, `writes did not go on: ${this.failures.at(-1)}`);
          cluster.revive(node);
          await sleep(20);
        }
        await cluster.restart(node);
      }
    } finally {
      this.isOver = true;
    }
  }
}

test(`the leader is killed ${KILLS} times under load`, async (t) => {
  const where = { addresses: cluster.addresses, namespace: freshNamespace() };
  const patient = new Statehouse({ ...where, ...PATIENT });
  const load = new Load(new Statehouse({ ...where, timeoutMs: TIMEOUT_MS }), patient);
  const watch = await patient.watch("ada");
  const watched = (async () => {
    const sums: unknown[] = [];
    for await (const event of watch) {
      if (event.operations[0]?.key === "end") {
        break;
      }
      sums.push(event.operations[0]?.value);
    }
    return sums;
  })();
  await Promise.all([load.kill(), ...load.done.map((_, caller) => load.call(caller))]);

  assert.deepEqual(load.failures, []);
  assert(load.longest < TIMEOUT_MS + SLACK_MS, `a call took ${load.longest} ms`);
  assert.equal((await patient.get("ada", "sum")).value, load.sum);
  for (const [caller, done] of load.done.entries()) {
    const numbers = Array.from({ length: done }, (_, number) => number);
    const values = (await all(patient.scan(`caller-${caller}`))).map((entry) => entry.value);
    assert.deepEqual(values, numbers);
    assert.equal((await all(patient.replay(`caller-${caller}`))).length, done);
  }
  await patient.put("ada", "end", true);
  assert.deepEqual(
    await watched,
    Array.from({ length: load.sum }, (_, index) => index + 1),
  );
  t.diagnostic(`${load.sum} commits, ${load.late} late calls, the longest call took ${Math.round(load.longest)} ms`);
});

test("a client that starts at a follower moves to the leader", async () => {
  const leader = await cluster.leader();
  const addresses = [...cluster.nodes.filter((node) => node !== leader), leader].map((node) => node.http).join(",");
  const db = new Statehouse({ addresses, namespace: freshNamespace(), ...PATIENT });
  const end = performance.now() + PATIENT.timeoutMs;
  while ((await db.cluster()).role !== "leader") {
    assert(performance.now() < end, "the client stays at a follower");
    await sleep(20);
  }
});

test("a frozen node is left", async () => {
  const frozen = await cluster.leader();
  const others = cluster.nodes.filter((node) => node !== frozen).map((node) => node.http);
  const addresses = [frozen.http, ...others].join(",");
  const db = new Statehouse({ addresses, namespace: freshNamespace(), timeoutMs: 5000, retry: { tryTimeoutMs: 500 } });
  const watch = await db.watch("ada", { after: (await db.put("ada", "plan", 0)).commitTs });
  const events = watch[Symbol.asyncIterator]();
  const replayed = db.replay("ada");
  await frozen.signal("SIGSTOP");
  try {
    const done = await db.with({ timeoutMs: 60_000 }).put("ada", "plan", 1);
    assert.equal((await events.next()).value?.commitTs, done.commitTs);
    assert.equal((await replayed.next()).value?.operations[0]?.value, 0);
  } finally {
    await frozen.signal("SIGCONT");
  }
  watch.close();
});

test("a bulk commit with a 64 MiB item goes through a follower and survives a leader kill", async () => {
  const leader = await cluster.leader();
  const addresses = cluster.nodes.find((node) => node !== leader)?.http ?? "";
  const db = new Statehouse({ addresses, namespace: freshNamespace(), ...PATIENT });
  // Every part differs, so none is deduplicated.
  const item = Array.from({ length: 1024 }, (_, number) => String(number).padStart(8, "0").repeat(8192))
    .join("")
    .slice(2);
  const small = Array.from({ length: 1500 }, (_, number) => append("ada", "items", number));
  const killed = sleep(2000).then(() => leader.signal("SIGKILL"));
  try {
    const done = await db.commit([append("ada", "items", item), ...small]);
    await killed;
    assert.equal(done.versions.at(-1), 1501);
    assert.equal((await db.get("ada", "items")).value, 1501);
    assert((await db.get("ada", itemKey("items", 1))).value === item);
  } finally {
    await killed;
    await cluster.restart(leader);
  }
});
