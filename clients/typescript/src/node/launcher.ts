/**
 * Starts or joins the node of a local directory, and keeps it running.
 *
 * The node does the locking, chooses the ports and decides when to exit. Its class `Users` describes the protocol.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { accessSync, constants, existsSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findServer, LocalNodeError, serverEnvironment } from "./programs.js";

const START_TIMEOUT_MS = 300_000;
const STOP_TIMEOUT_MS = 60_000;
const HANDSHAKE_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 10;
const REJOIN_INTERVAL_MS = 500;
const ERROR_PREFIX = "statehoused: ";
const NONCE_BYTES = 32;
/** Exit code 0 means that another node held the directory; 1 that Ratis lost its port to another process. */
const RETRIED_EXIT_CODES: readonly (number | null)[] = [0, 1];
const FAILED_STARTS_MAX = 3;

/**
 * The fields that a running node publishes in its directory.
 *
 * To register as a user of the node, a process creates a file named `user_proof_prefix` plus a nonce, sends the nonce to
 * the loopback TCP port `user_port`, and expects the secret `user_response`. Only the node of this very directory can find
 * the file. Nodes of earlier releases expect `user_request` instead. The open connection keeps the node running.
 */
export type Announcement = Readonly<
  Record<"pid" | "http_url" | "dashboard_url" | "token" | "user_port" | "user_request" | "user_response", string> &
    Partial<Record<"user_proof_prefix" | "archived", string>>
>;

/** The conditions under which `local` was called. A restart after a crash uses them again. */
interface Launch {
  readonly directory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Empty if it was deleted. */
  readonly workingDirectory: string;
}

interface Registration {
  readonly node: Announcement;
  readonly socket: Socket;
  /** Resolves when the connection closes, to the node's notice of an orderly stop, which is empty after a crash. */
  readonly ended: Promise<string>;
}

/** This process's registration as a user of a node. It lasts until `close`, and does not keep the process alive. */
export class Attachment {
  readonly node: Announcement;
  private readonly directory: string;
  private isClosed = false;
  private readonly watching: Promise<void>;

  private constructor(
    private readonly launch: Launch,
    private current: Registration,
  ) {
    this.node = current.node;
    this.directory = launch.directory;
    this.watching = this.watch();
  }

  static async open(directory: string): Promise<Attachment> {
    const launch = { directory, environment: serverEnvironment(), workingDirectory: workingDirectory() };
    const joined = await startOrJoin(launch);
    if (joined.node.archived === "false" && launch.environment.STATEHOUSE_ARCHIVE_URL?.trim()) {
      process.emitWarning(
        `STATEHOUSE_ARCHIVE_URL is ignored: the node in ${directory} was started without it; stop its programs first`,
      );
    }
    return new Attachment(launch, joined);
  }

  /** Leaves the node, and waits until it has exited if this was its last user. */
  async close(): Promise<void> {
    this.isClosed = true;
    leave(this.current);
    // The timer also keeps the process alive meanwhile.
    const timer = new AbortController();
    await Promise.race([this.watching, sleep(STOP_TIMEOUT_MS, undefined, { signal: timer.signal })]);
    timer.abort();
  }

  private async watch(): Promise<void> {
    while (true) {
      const notice = await this.current.ended;
      if (notice.length > 1) {
        process.emitWarning(`${this.directory}: ${notice.slice(1)}`);
      }
      const joined = await this.rejoin(notice === "");
      if (joined === undefined) {
        return;
      }
      if (joined.node.http_url !== this.node.http_url) {
        process.emitWarning(`the node in ${this.directory} moved to ${joined.node.http_url}; call local() again`);
      }
      this.current = joined;
      if (this.isClosed) {
        leave(joined);
      }
    }
  }

  /** Restarts a node that crashed. After a deliberate stop, only waits for another one. Returns undefined once closed. */
  private async rejoin(mayStart: boolean): Promise<Registration | undefined> {
    if (mayStart && !this.isClosed && existsSync(join(this.directory, "identity"))) {
      try {
        return await startOrJoin(this.launch);
      } catch (error) {
        process.emitWarning(`the node in ${this.directory} exited and cannot be restarted: ${(error as Error).message}`);
      }
    }
    let joined: Registration | undefined;
    while (joined === undefined && !this.isClosed) {
      await sleep(REJOIN_INTERVAL_MS, undefined, { ref: false });
      joined = await register(this.directory);
    }
    return joined;
  }
}

/** A `statehoused` that may become the directory's node. */
class ServerProcess {
  readonly child: ChildProcess;
  hasExited = false;
  private output = "";

  constructor({ directory, environment, workingDirectory }: Launch) {
    // The variables may hold relative paths. The node refuses those unless it runs in the program's directory.
    const isUsable = isAccessible(workingDirectory);
    // Detached, so that Ctrl-C in this terminal does not stop a node that others use.
    this.child = spawn(findServer(), ["local", directory], {
      env: { ...environment, STATEHOUSE_LOCAL_CWD: isUsable ? "1" : undefined },
      cwd: isUsable ? workingDirectory : "/",
      detached: true,
      stdio: ["ignore", "ignore", "pipe"],
    });
    const stderr = this.child.stderr as Socket;
    stderr.setEncoding("utf8").on("data", (text) => {
      this.output += text;
    });
    this.child.on("error", (error) => {
      this.output += error.message;
    });
    this.child.on("close", () => {
      this.hasExited = true;
    });
    stderr.unref();
    this.child.unref();
  }

  error(): LocalNodeError {
    const message = this.output.split("\n").findLast((line) => line.startsWith(ERROR_PREFIX));
    const status = this.child.signalCode ?? `code ${this.child.exitCode}`;
    return new LocalNodeError(
      message?.slice(ERROR_PREFIX.length) ?? `statehoused exited with ${status}: ${this.output.trim()}`,
    );
  }
}

function workingDirectory(): string {
  try {
    return process.cwd();
  } catch {
    return "";
  }
}

function isAccessible(directory: string): boolean {
  try {
    accessSync(directory, constants.R_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

async function startOrJoin(launch: Launch): Promise<Registration> {
  const { directory } = launch;
  const deadline = performance.now() + START_TIMEOUT_MS;
  let started: ServerProcess | undefined;
  let failures = 0;
  while (performance.now() < deadline) {
    const joined = await register(directory);
    if (joined !== undefined) {
      if (String(started?.child.pid) !== joined.node.pid) {
        // It lost the race for the directory, and is still waiting for the lock.
        started?.child.kill("SIGKILL");
      }
      return joined;
    }
    if (started?.hasExited) {
      failures += started.child.exitCode === 0 ? 0 : 1;
      if (!RETRIED_EXIT_CODES.includes(started.child.exitCode) || failures === FAILED_STARTS_MAX) {
        throw started.error();
      }
      started = undefined;
    }
    started ??= new ServerProcess(launch);
    await sleep(POLL_INTERVAL_MS);
  }
  started?.child.kill("SIGKILL");
  throw new LocalNodeError(
    `no node in ${directory} became ready within ${START_TIMEOUT_MS / 1000} s; see ${join(directory, "local/node.log")}`,
  );
}

/** Registers with the announced node. Returns undefined if there is none, or if the announcement is stale or copied. */
async function register(directory: string): Promise<Registration | undefined> {
  let socket: Socket | undefined;
  let proof: string | undefined;
  try {
    const text = await readFile(join(directory, "local/node"), "ascii");
    const node = Object.fromEntries([...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));
    let request: string = node.user_request;
    if (node.user_proof_prefix !== undefined) {
      request = randomBytes(NONCE_BYTES).toString("hex");
      proof = join(directory, "local", node.user_proof_prefix + request);
      await writeFile(proof, "", { mode: 0o600 });
    }
    socket = connect(Number(node.user_port), "127.0.0.1");
    return await shakeHands(socket, node as Announcement, request);
  } catch {
    socket?.destroy();
    return undefined;
  } finally {
    if (proof !== undefined) {
      // The next node deletes a file that is left behind.
      await rm(proof).catch(() => undefined);
    }
  }
}

async function shakeHands(socket: Socket, node: Announcement, request: string): Promise<Registration> {
  let received = "";
  socket.setEncoding("utf8").on("data", (text) => {
    received += text;
  });
  // An error is followed by "close".
  socket.on("error", () => undefined);
  const ended = new Promise<string>((resolve) => socket.on("close", () => resolve(received.slice(node.user_response.length))));
  socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
  socket.write(request);
  await Promise.race([once(socket, "data"), ended]);
  if (!received.startsWith(node.user_response)) {
    throw new LocalNodeError("the announced port does not belong to the node");
  }
  socket.setTimeout(0).unref();
  return { node, socket, ended };
}

function leave({ socket }: Registration): void {
  if (socket.writable) {
    socket.write(".");
  }
}
