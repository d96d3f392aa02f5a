/** Local mode: a client with its own node, which needs no JDK and no Docker. Not for browsers. */

import { homedir } from "node:os";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { Statehouse } from "./client.js";
import { Attachment } from "./node/launcher.js";
import { readOptions, type StatehouseOptions } from "./options.js";

export { LocalNodeError } from "./node/programs.js";

/** The options of a client, without those that name and authenticate a cluster. */
export type LocalOptions = Omit<StatehouseOptions, "addresses" | "token" | "tokenFile" | "tls">;

/** A client that keeps the node of a local directory running until it is closed or the process ends. */
export interface LocalStatehouse extends Statehouse {
  /** The absolute path of the node's data directory. */
  readonly directory: string;
  /** The address of the dashboard. It contains the node's token, so treat it as a secret. */
  readonly dashboardUrl: string;
  /** Releases the node. If no other client uses it, stops it and waits until it has exited. */
  close(): Promise<void>;
}

/**
 * Returns a client for the durable single node in `directory`, which is created and started if necessary.
 *
 * All processes that name the same directory share one node. It listens on free loopback ports and requires a token
 * that only the directory's owner can read. It is restarted if it crashes, and exits about two seconds after the last
 * process that uses it has ended. If `statehoused dev` serves the directory, that node is used instead; it requires no
 * token.
 *
 * Requires the `statehouse-server` package, or a build named by STATEHOUSE_DIST. Throws `LocalNodeError` if the node
 * cannot start.
 */
export async function local(directory: string | URL = "./state", options: LocalOptions = {}): Promise<LocalStatehouse> {
  if (directory === "") {
    throw new TypeError("directory is empty; name one, such as './state'");
  }
  // Rejects invalid options before a node is started.
  readOptions({ ...options, addresses: "localhost", token: "" });
  const path = typeof directory === "string" ? resolve(directory.replace(/^~(?=\/)/, homedir)) : fileURLToPath(directory);
  const attachment = await Attachment.open(path);
  const { http_url: addresses, token, dashboard_url: dashboardUrl } = attachment.node;
  return Object.assign(new Statehouse({ ...options, addresses, token }), {
    directory: path,
    dashboardUrl,
    close: () => attachment.close(),
  });
}
