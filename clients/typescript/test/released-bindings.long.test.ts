/**
 * The bindings of release 0.4 work with this client, as their version ranges allow. Later bindings are pinned to the client of
 * their own release, so these tests stay with 0.4.
 */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Cluster, IN_MEMORY, PACKAGE, ROOT } from "./nodes.js";

const RELEASE = "4f60c634";
const BINDINGS = ["ai-sdk", "langgraph-js", "openai-agents-js", "openclaw"];
const TIMEOUT_MS = 600_000;

/** A tree like the repository's, with this client and the release's bindings. */
const home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
const client = join(home, "clients/typescript");
let cluster: Cluster;

before(async () => {
  const sources = BINDINGS.map((name) => `integrations/${name}`);
  const git = ["archive", `--output=${join(home, "release.tar")}`, RELEASE, "clients/typescript/tsconfig.json", ...sources];
  run(ROOT, "git", ...git);
  run(home, "tar", "-xf", "release.tar");
  for (const folder of ["testing/runs", ...BINDINGS.map((name) => `${name}/test`)]) {
    cpSync(join(ROOT, "integrations", folder), join(home, "integrations", folder), { recursive: true });
  }
  cpSync(join(PACKAGE, "package.json"), join(client, "package.json"));
  symlinkSync(join(PACKAGE, "node_modules"), join(client, "node_modules"));
  compile(PACKAGE, "--outDir", join(client, "dist/esm"));
  mockOpenClaw();
  cluster = await Cluster.start(1, IN_MEMORY);
});

after(async () => {
  await cluster?.stop();
  rmSync(home, { recursive: true, force: true });
});

for (const name of BINDINGS) {
  test(`${name} of 0.4 compiles and runs with this client`, () => {
    const binding = join(home, "integrations", name);
    linkDependencies(join(ROOT, "integrations", name), binding);
    // Those sources were written for the types of Node 20.
    compile(binding, "--typeRoots", join(PACKAGE, "node_modules/@released-types"));
    run(binding, process.execPath, "../testing/runs/released-binding.js", name, cluster.addresses);
  });
}

/** The plugin imports two functions of its host, which no test installs. */
function mockOpenClaw(): void {
  const host = join(home, "node_modules/openclaw");
  mkdirSync(host, { recursive: true });
  writeFileSync(join(host, "package.json"), JSON.stringify({ type: "module", exports: { "./plugin-sdk/core": "./core.js" } }));
  writeFileSync(join(host, "core.js"), "export let buildMemorySystemPromptAddition, delegateCompactionToRuntime;");
}

/** Gives a binding the frameworks of its successor, and the client in `home`. */
function linkDependencies(successor: string, binding: string): void {
  run(PACKAGE, process.execPath, "tools/install.js", successor);
  mkdirSync(join(binding, "node_modules"));
  for (const name of readdirSync(join(successor, "node_modules"))) {
    const target = name === "statehouse-client" ? client : join(successor, "node_modules", name);
    symlinkSync(target, join(binding, "node_modules", name));
  }
}

function compile(folder: string, ...flags: string[]): void {
  run(folder, join(PACKAGE, "node_modules/.bin/tsc"), "-p", "tsconfig.build.json", ...flags);
}

function run(cwd: string, command: string, ...args: string[]): void {
  execFileSync(command, args, { cwd, stdio: ["ignore", 2, 2], timeout: TIMEOUT_MS });
}
