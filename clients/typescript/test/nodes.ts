/** Real nodes of a built distribution, on free ports of the loopback. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { add, Refused, Statehouse } from "../src/index.js";

/** Compiled, this lies in build/test. */
export const PACKAGE = fileURLToPath(new URL("../..", import.meta.url));
export const ROOT = resolve(PACKAGE, "../..");
const READY_MS = 300_000;
/** For calls whose time is not what is tested, on a busy machine. */
export const PATIENT = { timeoutMs: 120_000, retry: { tryTimeoutMs: 10_000 } };

export const IN_MEMORY = { STATEHOUSE_USE_MEMORY: "true" };
/** The secret by which the first token of a guarded node is made. */
export const BOOTSTRAP = "b".repeat(40);
export const GUARDED = { ...IN_MEMORY, STATEHOUSE_AUTH: "true", STATEHOUSE_AUTH_BOOTSTRAP: BOOTSTRAP };

type Environment = Readonly<Record<string, string>>;

function distribution(): string {
  const found = process.env.STATEHOUSE_DIST || join(ROOT, "dist");
  if (!existsSync(join(found, "lib/statehoused.classpath"))) {
    throw new Error(`there is no built distribution in ${found}; run ./scripts/build or set STATEHOUSE_DIST`);
  }
  return found;
}

let nextPort = Number(process.env.STATEHOUSE_TEST_PORT ?? 0);

/** A free port: any, or the next one from STATEHOUSE_TEST_PORT on. */
export async function freePort(): Promise<number> {
  while (true) {
    const server = createServer().listen(nextPort === 0 ? 0 : nextPort++, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch {
      continue;
    }
    const { port } = server.address() as { port: number };
    server.close();
    await once(server, "close");
    return port;
  }
}

/** One process of statehoused. */
export class Node {
  private process: ChildProcess | undefined;
  private starts = 0;

  private constructor(
    readonly name: string,
    readonly api: string,
    readonly raft: string,
    readonly http: string,
    private readonly home: string,
    private readonly environment: Environment,
  ) {}

  static async at(name: string, home: string, environment: Environment): Promise<Node> {
    const [api, raft, http] = [await freePort(), await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
    return new Node(name, api as string, raft as string, http as string, home, environment);
  }

  /** Starts its process; it is not ready yet. */
  start(members: string, ...more: string[]): void {
    const names = ["--node-id", this.name, "--data-dir", join(this.home, this.name), "--members", members];
    const ports = ["--addr", this.api, "--raft-addr", this.raft, "--http-addr", this.http];
    const log = openSync(join(this.home, `${this.name}.log`), "a");
    this.process = spawn(join(ROOT, "scripts/statehoused"), [...names, ...ports, ...more], {
      env: {
        ...process.env,
        STATEHOUSE_DIST: distribution(),
        STATEHOUSE_JVM_OPTS: "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        ...this.environment,
      },
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    this.starts++;
    // The test runner ends, and then stops the nodes, when nothing is left to wait for.
    this.process.unref();
  }

  get hasEnded(): boolean {
    return this.process === undefined || this.process.exitCode !== null || this.process.signalCode !== null;
  }

  async ready(): Promise<void> {
    const end = performance.now() + READY_MS;
    while (!(await this.isReady())) {
      if (this.hasEnded || performance.now() > end) {
        const log = readFileSync(join(this.home, `${this.name}.log`), "utf8");
        throw new Error(`${this.name} did not become ready:\n${log.slice(-2000)}`);
      }
      await sleep(50);
    }
  }

  private async isReady(): Promise<boolean> {
    if (this.environment.STATEHOUSE_TLS_CERT !== undefined) {
      // Its HTTP port may require a client certificate.
      return readFileSync(join(this.home, `${this.name}.log`), "utf8").split("node serves").length > this.starts;
    }
    try {
      const answer = await fetch(`http://${this.http}/readyz`, { signal: AbortSignal.timeout(2000) });
      // What is not read keeps its connection open.
      await answer.text();
      return answer.ok;
    } catch {
      return false;
    }
  }

  /** Kills (SIGKILL), freezes (SIGSTOP) or wakes (SIGCONT) it. */
  async signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void> {
    if (this.process !== undefined && !this.hasEnded) {
      const exit = once(this.process, "exit");
      this.process.kill(name);
      if (name === "SIGKILL") {
        // Else a program that only waits for this end has nothing to wait for, and ends itself.
        this.process.ref();
        await exit;
      }
    }
  }
}

/** Some nodes that replicate to each other. */
export class Cluster {
  private constructor(
    readonly nodes: readonly Node[],
    private readonly home: string,
  ) {}

  static async start(size: number, environment: Environment): Promise<Cluster> {
    const home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
    const nodes: Node[] = [];
    while (nodes.length < size) {
      nodes.push(await Node.at(`n${nodes.length + 1}`, home, environment));
    }
    const cluster = new Cluster(nodes, home);
    for (const node of nodes) {
      node.start(cluster.members, "--init");
    }
    try {
      await Promise.all(nodes.map((node) => node.ready()));
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  private get members(): string {
    return this.nodes.map((node) => `${node.name}=${node.raft}/${node.api}`).join(",");
  }

  /** As a client is told them. */
  get addresses(): string {
    return this.nodes.map((node) => node.http).join(",");
  }

  async leader(): Promise<Node> {
    const db = new Statehouse({ addresses: this.addresses, ...PATIENT });
    while (true) {
      const { leader } = await db.cluster();
      const found = this.nodes.find((node) => node.name === leader);
      if (found !== undefined) {
        return found;
      }
      await sleep(50);
    }
  }

  /** Starts those that have ended by themselves, as a supervisor does. */
  revive(killed: Node): void {
    for (const node of this.nodes) {
      if (node !== killed && node.hasEnded) {
        node.start(this.members);
      }
    }
  }

  /** Starts a node that was killed, with its data. */
  async restart(node: Node): Promise<void> {
    node.start(this.members);
    await node.ready();
  }

  /** Kills all nodes and deletes their data. */
  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.signal("SIGKILL")));
    rmSync(this.home, { recursive: true, force: true });
  }
}

/** A new cluster takes sums and lists when all members have said that they know them. */
export async function awaitAllFeatures(addresses: string): Promise<void> {
  const db = new Statehouse({ addresses, ...PATIENT });
  const end = performance.now() + PATIENT.timeoutMs;
  while (true) {
    try {
      await db.commit([add("ada", "sum", 1)]);
      return;
    } catch (error) {
      if (!(error instanceof Refused) || performance.now() > end) {
        throw error;
      }
      await sleep(50);
    }
  }
}
