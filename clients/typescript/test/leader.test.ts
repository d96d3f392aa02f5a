/** The client moves to the leader only if that cannot make a call fail. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Nodes } from "../src/attempts.js";
import { Statehouse, type StatehouseOptions } from "../src/index.js";
import { LeaderSearch } from "../src/leader.js";
import { readOptions } from "../src/options.js";

/** Simulates the nodes a, b and c, whose host names are their ids. */
function simulated(options: StatehouseOptions = {}) {
  const state = { leader: "c", down: "", sendsHints: true, probes: 0 };
  const respond = async (url: string): Promise<Response> => {
    const node = new URL(url).hostname;
    state.probes += url.endsWith("/GetClusterStatus") ? 1 : 0;
    if (node === state.down) {
      throw new Error("connect ECONNREFUSED");
    }
    const headers: Record<string, string> =
      node !== state.leader && state.sendsHints ? { "statehouse-leader": state.leader } : {};
    return Response.json({ status: node, nodeId: node, leaderId: state.leader }, { headers });
  };
  const db = new Statehouse({ addresses: "a,b,c", fetch: respond, ...options });
  /** Returns the nodes that served the next calls. */
  const calls = async (count: number): Promise<string> => {
    let served = "";
    while (served.length < count) {
      served += await db.with({}).health();
      await nextTurn();
    }
    return served;
  };
  return { state, calls };
}

test("calls move to the leader, and follow a change of leader", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const { state, calls } = simulated();
  assert.match(await calls(8), /^aaa+c+$/);
  state.leader = "b";
  now += 1000;
  assert.match(await calls(5), /^c+b+$/);
  Object.assign(state, { down: "b", leader: "a" });
  now += 1000;
  assert.match(await calls(5), /^c+a+$/);
  assert.equal(state.probes, 6);
});

test("calls stay at a follower if the leader is unreachable or unlisted", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  for (const situation of [{ down: "c" }, { leader: "d" }]) {
    const { state, calls } = simulated();
    Object.assign(state, situation);
    assert.equal(await calls(5), "aaaaa");
    now += 29_000;
    assert.equal(await calls(2), "aa");
    assert.equal(state.probes, 2);
    now += 1000;
    await calls(1);
    assert.equal(state.probes, 4);
  }
});

test("there is no search with one address, with followLeader off, or on nodes that name no leader", async () => {
  const old = simulated();
  old.state.sendsHints = false;
  for (const { state, calls } of [simulated({ addresses: "a" }), simulated({ followLeader: false }), old]) {
    assert.equal(await calls(6), "aaaaaa");
    assert.equal(state.probes, 0);
  }
});

test("late responses and watch events from followers do not move calls away from the leader", async () => {
  const nodes = new Nodes(["a", "b"]);
  const search = new LeaderSearch(nodes);
  nodes.pin("b");
  for (let call = 0; call < 5; call++) {
    nodes.onResponse("a");
    await search.onFollower("a", "b", 0, () => assert.fail("the leader is known"));
  }
  assert.equal(nodes.inOrder()[0], "b");
});

test("STATEHOUSE_FOLLOW_LEADER turns the search off unless the option is given", (t) => {
  t.after(() => delete process.env.STATEHOUSE_FOLLOW_LEADER);
  process.env.STATEHOUSE_FOLLOW_LEADER = "False";
  assert.equal(readOptions({ addresses: "a,b" }).leader, undefined);
  assert.notEqual(readOptions({ addresses: "a,b", followLeader: true }).leader, undefined);
  process.env.STATEHOUSE_FOLLOW_LEADER = "never";
  assert.throws(() => readOptions({}), /STATEHOUSE_FOLLOW_LEADER is 'never'; it must be true or false/);
});
