/** Node processes for tests, on free loopback ports. */

import { type ChildProcess, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Calls } from "../calls.js";
import { Statehouse } from "../client.js";
import { readOptions, type StatehouseOptions } from "../options.js";
import { findServer, LocalNodeError, serverEnvironment } from "./programs.js";

const READY_TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 50;
const START_ATTEMPTS = 3;
// Below the ephemeral range, so that no outgoing connection takes the port of a node that is down.
const PORT_MIN = 20_000;
const PORT_COUNT = 12_000;
const PORT_TAKEN_EXIT_CODES: readonly (number | undefined)[] = [1, 78];
const JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
const EXIT_WITH_STDIN = "-Dstatehouse.exitWithStdin=true";

/** The settings of a node as environment variables, such as STATEHOUSE_USE_MEMORY. */
export type Environment = Readonly<Record<string, string>>;

let nextPort = Number(process.env.STATEHOUSE_TEST_PORT ?? 0);
const given = new Set<number>();

/** Returns a free loopback port. If STATEHOUSE_TEST_PORT is set, ports are taken in order starting from it. */
export async function freePort(): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const port = nextPort === 0 ? PORT_MIN + randomInt(PORT_COUNT) : nextPort++;
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch (error) {
      if (attempt >= PORT_COUNT) {
        throw error;
      }
      continue;
    }
    await once(server.close(), "close");
    if (!given.has(port) || attempt >= PORT_COUNT) {
      given.add(port);
      return port;
    }
  }
}

/** One `statehoused` process. It does not inherit this process's STATEHOUSE_ settings. */
export class Node {
  private child: ChildProcess | undefined;
  private starts = 0;

  private constructor(
    readonly name: string,
    readonly api: string,
    readonly raft: string,
    readonly http: string,
    private readonly home: string,
    private readonly environment: Environment,
  ) {}

  /** Chooses the ports of a node that keeps its data and log in `home`. */
  static async at(name: string, home: string, environment: Environment): Promise<Node> {
    const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
    return new Node(name, await address(), await address(), await address(), home, environment);
  }

  /** Starts the process with these members and further flags, without waiting until it is ready. */
  start(members: string, ...more: string[]): void {
    const program = findServer();
    const names = ["--node-id", this.name, "--data-dir", join(this.home, this.name), "--members", members];
    const ports = ["--addr", this.api, "--raft-addr", this.raft, "--http-addr", this.http];
    const inherited = Object.entries(serverEnvironment()).filter(([name]) => !/^STATEHOUSE_(?!DIST$)/.test(name));
    const log = openSync(this.log, "a");
    this.child = spawn(program, [...names, ...ports, ...more], {
      env: {
        ...Object.fromEntries(inherited),
        ...this.environment,
        STATEHOUSE_JVM_OPTS: `${this.environment.STATEHOUSE_JVM_OPTS ?? JVM_OPTIONS} ${EXIT_WITH_STDIN}`,
      },
      stdio: ["pipe", log, log],
    });
    closeSync(log);
    this.starts++;
    this.child.unref();
    (this.child.stdin as Socket).unref();
  }

  /** The path of its log file. */
  get log(): string {
    return join(this.home, `${this.name}.log`);
  }

  /** Whether no process is running. */
  get hasEnded(): boolean {
    return this.child === undefined || this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Undefined unless the process exited by itself. */
  get exitCode(): number | undefined {
    return this.child?.exitCode ?? undefined;
  }

  /** Waits until the node can serve requests. Throws `LocalNodeError` with the end of its log if it cannot. */
  async ready(): Promise<void> {
    const deadline = performance.now() + READY_TIMEOUT_MS;
    while (!(await this.isReady())) {
      if (this.hasEnded || performance.now() > deadline) {
        throw new LocalNodeError(`${this.name} did not become ready:\n${readFileSync(this.log, "utf8").slice(-2000)}`);
      }
      await sleep(POLL_INTERVAL_MS);
    }
  }

  /** Kills (SIGKILL), pauses (SIGSTOP) or resumes (SIGCONT) the process. After SIGKILL, waits for its exit. */
  async signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void> {
    if (this.child !== undefined && !this.hasEnded) {
      this.child.kill(name);
      if (name === "SIGKILL") {
        // Otherwise a program that waits only for this exit would end first.
        this.child.ref();
        await once(this.child, "exit");
      }
    }
  }

  private async isReady(): Promise<boolean> {
    if (this.environment.STATEHOUSE_TLS_CERT !== undefined) {
      // Its HTTP port may require a client certificate.
      return !this.hasEnded && readFileSync(this.log, "utf8").split("node serves").length > this.starts;
    }
    try {
      const response = await fetch(`http://${this.http}/readyz`, { signal: AbortSignal.timeout(2000) });
      // An unread body keeps its connection open.
      await response.text();
      return response.ok;
    } catch {
      return false;
    }
  }
}

/** Nodes that replicate to each other, in a temporary directory. */
export class Cluster {
  private constructor(
    readonly nodes: readonly Node[],
    private readonly home: string,
  ) {
    process.once("exit", this.discard);
  }

  /** Starts a new cluster and waits until it is ready. */
  static async start(size = 3, environment: Environment = {}): Promise<Cluster> {
    for (let attempt = 1; ; attempt++) {
      const home = mkdtempSync(join(tmpdir(), "statehouse-test-"));
      const nodes: Node[] = [];
      while (nodes.length < size) {
        nodes.push(await Node.at(`n${nodes.length + 1}`, home, environment));
      }
      const cluster = new Cluster(nodes, home);
      try {
        await cluster.launch(nodes, "--init");
        if (environment.STATEHOUSE_AUTH === undefined && environment.STATEHOUSE_TLS_CERT === undefined) {
          await cluster.awaitFeatures();
        }
        return cluster;
      } catch (error) {
        const lostPort = nodes.some((node) => PORT_TAKEN_EXIT_CODES.includes(node.exitCode));
        await cluster.stop();
        if (!lostPort || attempt === START_ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  /** The comma-separated HTTP addresses of all nodes, for a client. */
  get addresses(): string {
    return this.nodes.map((node) => node.http).join(",");
  }

  /** Returns the leader, waiting for an election if necessary. */
  async leader(): Promise<Node> {
    const db = new Statehouse(this.clientOptions);
    return poll("no leader was elected", async () => {
      const { leader } = await db.cluster();
      // Followers name a dead leader until their election timeout.
      return this.nodes.find((node) => node.name === leader && !node.hasEnded);
    });
  }

  /** Kills the leader with SIGKILL and returns it. */
  async killLeader(): Promise<Node> {
    const node = await this.leader();
    await node.signal("SIGKILL");
    return node;
  }

  /** Restarts the given nodes, or all that have exited, with their data. Waits until they are ready. */
  async restart(...nodes: Node[]): Promise<void> {
    await Promise.all(nodes.map((node) => node.signal("SIGKILL")));
    await this.launch(nodes.length > 0 ? nodes : this.nodes.filter((node) => node.hasEnded));
  }

  /** Like a supervisor, starts the nodes other than `killed` that have exited. Does not wait for them. */
  revive(killed: Node): void {
    for (const node of this.nodes.filter((one) => one !== killed && one.hasEnded)) {
      node.start(this.members);
    }
  }

  /** Kills all nodes and deletes their data. That also happens when this process exits. */
  async stop(): Promise<void> {
    process.off("exit", this.discard);
    await Promise.all(this.nodes.map((node) => node.signal("SIGKILL")));
    this.discard();
  }

  private readonly discard = (): void => {
    for (const node of this.nodes) {
      void node.signal("SIGKILL");
    }
    rmSync(this.home, { recursive: true, force: true, maxRetries: 3 });
  };

  private get members(): string {
    return this.nodes.map((node) => `${node.name}=${node.raft}/${node.api}`).join(",");
  }

  private get clientOptions(): StatehouseOptions {
    return { addresses: this.addresses, timeline: "main", token: "", timeoutMs: READY_TIMEOUT_MS };
  }

  private async launch(nodes: readonly Node[], ...flags: string[]): Promise<void> {
    for (const node of nodes) {
      node.start(this.members, ...flags);
    }
    await Promise.all(nodes.map((node) => node.ready()));
  }

  /** A new cluster raises its feature level shortly after the first election. */
  private async awaitFeatures(): Promise<void> {
    const calls = new Calls(readOptions(this.clientOptions));
    await poll("the cluster did not raise its feature level", async () => {
      const { featureLevel = 0, featureLevelMax = 0 } = await calls.send("ClusterService/GetClusterStatus", {}, {});
      return featureLevel >= featureLevelMax || undefined;
    });
  }
}

async function poll<T>(failure: string, check: () => Promise<T | undefined>): Promise<T> {
  const deadline = performance.now() + READY_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const found = await check();
    if (found !== undefined) {
      return found;
    }
    await sleep(POLL_INTERVAL_MS);
  }
  throw new LocalNodeError(`${failure} within ${READY_TIMEOUT_MS / 1000} s`);
}
