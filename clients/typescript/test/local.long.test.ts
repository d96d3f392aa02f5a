/** Local mode and the test fixtures, with real processes. The Python tests cover the rest of the node's side. */

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { add, Statehouse, Unauthenticated } from "../src/index.js";
import { LocalNodeError, local } from "../src/local.js";
import { Cluster, testClient } from "../src/testing.js";
import { PATIENT } from "./nodes.js";

const home = mkdtempSync(join(tmpdir(), "statehouse-local-"));
after(() => rmSync(home, { recursive: true, force: true }));

/** Returns the ids of the processes whose command line contains the text. */
function processes(text: string): number[] {
  const env = { ...process.env, LC_ALL: "C.UTF-8" };
  const lines = execFileSync("ps", ["-axww", "-o", "pid=,args="], { encoding: "utf8", env }).split("\n");
  return lines.filter((line) => line.includes(text)).map((line) => Number.parseInt(line, 10));
}

function announcedPid(directory: string): number {
  return Number(/^pid=(\d+)/.exec(readFileSync(join(directory, "local/node"), "utf8"))?.[1]);
}

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + PATIENT.timeoutMs;
  while (!condition()) {
    assert(performance.now() < deadline);
    await sleep(50);
  }
}

function run(module: string, code: string) {
  const program = `import * as api from ${JSON.stringify(new URL(module, import.meta.url))}; ${code}`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], { stdio: ["pipe", "pipe", "inherit"] });
  return { child, lines: createInterface(child.stdout)[Symbol.asyncIterator]() };
}

test("clients share a node, which is restarted after a crash and stopped by the last close", async () => {
  const directory = join(home, "my state für 状态");
  const [first, second] = await Promise.all([local(directory, PATIENT), local(directory, PATIENT)]);
  assert.equal(first.dashboardUrl, second.dashboardUrl);
  const stranger = new Statehouse({ addresses: new URL(first.dashboardUrl).origin, ...PATIENT });
  await assert.rejects(stranger.get("ada", "count"), Unauthenticated);
  await first.commit([add("ada", "count", 1)]);
  await first.close();

  process.kill(announcedPid(directory), "SIGKILL");
  await second.commit([add("ada", "count", 1)]);
  assert.equal((await second.get("ada", "count")).value, 2);

  await second.close();
  assert.deepEqual(processes(` local ${directory}`), []);
});

test("a program that never closes its client ends, and then so does the node", async () => {
  const directory = join(home, "unclosed");
  const { child } = run("../src/local.js", `await api.local(${JSON.stringify(directory)});`);
  assert.deepEqual(await once(child, "exit"), [0, null]);
  assert(existsSync(join(directory, "identity")));
  await until(() => processes(` local ${directory}`).length === 0);
});

test("a copy of a running directory gets its own node", async () => {
  const [directory, copied] = [join(home, "original"), join(home, "copy")];
  mkdirSync(directory);
  writeFileSync(join(directory, ".DS_Store"), "stray");
  const original = await local(directory, PATIENT);
  await original.put("ada", "plan", "original");
  // The node may replace a file while it is being copied.
  process.kill(announcedPid(directory), "SIGSTOP");
  try {
    cpSync(directory, copied, { recursive: true });
  } finally {
    process.kill(announcedPid(directory), "SIGCONT");
  }

  const copy = await local(copied, PATIENT);
  assert.equal((await copy.get("ada", "plan")).value, "original");
  await copy.put("ada", "plan", "experiment");
  assert.equal((await original.get("ada", "plan")).value, "original");
  await Promise.all([copy.close(), original.close()]);
});

test("a relative archive is relative to the program, and close warns if it fails", async () => {
  const project = mkdtempSync(join(home, "project-"));
  // Resolved from the root, this path still stays inside the test's directory.
  const relative = join(project, "archive").slice(1);
  const script = (archive: string) => `
    process.chdir(${JSON.stringify(project)});
    process.env.STATEHOUSE_ARCHIVE_URL = ${JSON.stringify(archive)};
    process.on("warning", (warning) => console.log(warning.message));
    const db = await api.local("state", ${JSON.stringify(PATIENT)});
    await db.put("job", "run", 1);
    await db.close();
    console.log("closed");`;

  assert.equal((await run("../src/local.js", script(relative)).lines.next()).value, "closed");
  assert.notDeepEqual(readdirSync(join(project, relative)), []);

  writeFileSync(join(project, "file"), "not a directory");
  const { lines } = run("../src/local.js", script(join(project, "file")));
  const output = `${(await lines.next()).value} ${(await lines.next()).value}`;
  assert.match(output, /before its last commits reached the archive/);
});

test("a refused start throws the node's message", async () => {
  writeFileSync(join(home, "notes.txt"), "mine");
  await assert.rejects(local(home), (error) => error instanceof LocalNodeError && /^\S+ is not a Stateh/.test(error.message));
});

test("a test cluster outlives its leader", async () => {
  const cluster = await Cluster.start();
  const db = await testClient({ addresses: cluster.addresses, ...PATIENT });
  await db.put("ada", "plan", 1);
  const killed = await cluster.killLeader();
  assert.equal((await db.get("ada", "plan")).value, 1);
  assert.notEqual(await cluster.leader(), killed);
  await cluster.restart();
  assert(!killed.hasEnded);
  await cluster.stop();
});

test("a test node exits when its test run is killed", async () => {
  const start = 'const { nodes } = await api.Cluster.start(1, { STATEHOUSE_USE_MEMORY: "true" });';
  const { child, lines } = run("../src/testing.js", `${start} console.log(nodes[0].log); process.stdin.resume();`);
  const folder = join(String((await lines.next()).value), "..");
  assert.equal(processes(folder).length, 1);
  child.kill("SIGKILL");
  await until(() => processes(folder).length === 0);
  rmSync(folder, { recursive: true });
});
