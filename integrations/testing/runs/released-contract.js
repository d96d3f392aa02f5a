// The tests that every JavaScript binding continues the runs of each release. They use only the public API.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { NOT_DONE } from "../../../clients/typescript/dist/esm/runs.js";
import { Node } from "../../../clients/typescript/dist/esm/testing.js";
import { openShop, TOOLS } from "./released-shop.js";

const FIXTURES = fileURLToPath(new URL("../../../compatibility", import.meta.url));
const STEP = ["llm_request", "llm_response", "tool_called", "tool_result"];
const TURN = ["user_message", ...STEP, ...STEP, "llm_request", "llm_response"];
const APPROVED_TURN = TURN.toSpliced(8, 0, "approval_requested", "approval_decided");

/** Defines the tests of a binding, given as its released-agent.js. */
export function testReleasedRuns(binding) {
  const releases = readdirSync(FIXTURES).filter((name) => existsSync(join(FIXTURES, name, "runs")));
  assert.notEqual(releases.length, 0);
  for (const release of releases) {
    describe(`${binding.BINDING}: runs of ${release}`, () => testRelease(binding, join(FIXTURES, release, "runs")));
  }
}

/** The tests share a node, and each continues sessions of its own. */
function testRelease(binding, runs) {
  const { BINDING, build, Recording } = binding;
  let home;
  let node;
  before(async () => {
    home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
    node = await Node.at("n1", home, clockAfterRecording());
    mkdirSync(join(home, node.name));
    execFileSync("tar", ["-xzf", join(runs, "data.tar.gz"), "-C", join(home, node.name)]);
    node.start(`${node.name}=${node.raft}/${node.api}`);
    await node.ready();
  });
  after(async () => {
    await node?.signal("SIGKILL");
    rmSync(home, { recursive: true, force: true });
  });

  /** Returns a shop that has made the release's payments. */
  function open() {
    const payments = readFileSync(join(runs, `${BINDING}.payments.txt`), "utf8").split("\n");
    return openShop(binding, node.http, { payments });
  }

  async function assertPaused(shop, session, kind, payments) {
    const { house, resume } = build(shop);
    assert.ok(!(await house.ready()).includes(session));
    assert.deepEqual([await resume(session), paid(shop, session)], [kind, payments]);
  }

  /** Checks that the order is paid once in total, and that only the final answer needs the model. */
  async function assertResumes(shop, session, answer) {
    const { house, resume } = build(shop);
    assert.ok((await house.ready()).includes(session));
    assert.equal(await resume(session), answer);
    await house.flush();
    assert.deepEqual([paid(shop, session), shop.calls], [1, ["model"]]);
    assert.ok(!(await house.ready()).includes(session));
  }

  for (const tool of TOOLS) {
    test(`${tool}: a pending approval resumes once approved`, async () => {
      const [shop, session] = [open(), `${tool}-pending`];
      await assertPaused(shop, session, "approval", 0);
      await shop.approve(session);

      await assertResumes(shop, session, "Done: sent 60");
      assert.deepEqual(await typesOf(shop, session), APPROVED_TURN);
    });

    test(`${tool}: an approval decided before the upgrade resumes`, async () => {
      const [shop, session] = [open(), `${tool}-approved`];
      assert.equal(paid(shop, session), 0);

      await assertResumes(shop, session, "Done: sent 60");
      assert.deepEqual(await typesOf(shop, session), APPROVED_TURN);
    });

    test(`${tool}: an unknown outcome resumes once reconciled`, async () => {
      const [shop, session] = [open(), `${tool}-paid`];
      await assertPaused(shop, session, "outcome_unknown", 1);
      const tools = shop.db.tools("ada");
      const { key } = (await tools.list({ status: "unknown" })).find((call) => call.session === session);
      await tools.reconcile(key, { output: "found" });

      await assertResumes(shop, session, "Done: found");
    });

    test(`${tool}: an unknown outcome runs once if the guard finds no payment`, async () => {
      const [shop, session] = [open(), `${tool}-unpaid`];
      await assertPaused(shop, session, "outcome_unknown", 0);
      const reconcile = ({ order }) => (paid(shop, order) > 0 ? "found" : NOT_DONE);

      assert.equal(await build(shop, { reconcile }).resume(session), "Done: sent 5");
      assert.deepEqual([paid(shop, session), shop.calls], [1, ["model"]]);
    });
  }

  test("the business key of a finished run prevents a second payment", async () => {
    const shop = open();
    assert.equal(await build(shop).say("another", "refund-finished"), "Done: sent 5");
    assert.equal(paid(shop, "refund-finished"), 1);
  });

  test("saved and stored recordings rerun", async () => {
    const shop = open();
    const saved = await Recording.load(join(runs, `${BINDING}.recording.json`));
    const stored = await Recording.fetch(shop.db, "credit-finished");
    const rerun = (recording, order, options) =>
      recording.rerun(async () => {
        assert.equal(await build(shop, { ...options, inMemory: true }).say("test", order), "Done: sent 5");
      });
    assert.deepEqual(await typesOf(shop, "credit-finished"), TURN);

    await rerun(saved, "refund-finished");
    await rerun(stored, "credit-finished");

    assert.deepEqual([shop.payments, shop.calls], [open().payments, []]);
    await assert.rejects(rerun(saved, "refund-finished", { instructions: "Be rude." }), /Be rude/);

    const changed = ({ id, turns }) => build(shop, { instructions: "Be brief.", inMemory: true }).say(id, turns[0].text);
    for (const recording of [saved, stored]) {
      assert.equal(await recording.rerun(changed, { ignore: ["instructions"] }), "Done: sent 5");
      const { status, now } = await recording.rerun(changed, { model: "live", live: ["refund", "credit"] });
      assert.deepEqual([status, now.answers], ["same", ["Done: sent 5"]]);
    }
    assert.deepEqual([shop.payments, shop.calls], [open().payments, Array(6).fill("model")]);
  });
}

/** Returns the environment that sets a node's clock to an hour after the runs, because approvals expire. */
function clockAfterRecording() {
  const library = readdirSync("/usr/lib")
    .map((directory) => join("/usr/lib", directory, "faketime/libfaketimeMT.so.1"))
    .find(existsSync);
  assert.ok(library, "libfaketime is missing: apt-get install faketime");
  return {
    LD_PRELOAD: library,
    FAKETIME: "@2026-01-01 01:00:00",
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
    FAKETIME_FORCE_MONOTONIC_FIX: "0",
    TZ: "UTC",
  };
}

const paid = (shop, order) => shop.payments.filter((one) => one === order).length;

async function typesOf(shop, session) {
  const types = [];
  for await (const { type } of shop.db.sessions.events(session)) {
    types.push(type);
  }
  return types;
}
